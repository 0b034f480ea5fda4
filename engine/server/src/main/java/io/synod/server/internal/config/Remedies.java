package io.synod.server.internal.config;

/** The remedies that several error messages share. */
public final class Remedies {
  private Remedies() {}

  /** Tells the operator how to replace a node whose data directory is lost or cannot be trusted. */
  public static String replace(final Object nodeId) {
    return "run synod members replace "
        + nodeId
        + ", and start the replacement on an empty data directory with synod node --join";
  }
}
