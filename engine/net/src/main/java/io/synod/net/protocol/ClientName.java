package io.synod.net.protocol;

import java.util.regex.Pattern;

/**
 * The rules for the name that a client or a subscriber states. Without TLS, that name is its
 * principal. With TLS, only the certificate decides.
 */
public final class ClientName {
  public static final int MAX_LENGTH = 64;

  /** A name has no slash, so a client cannot state the principal of a member or an operator. */
  public static final String REGEX = "[A-Za-z0-9][A-Za-z0-9._@-]{0," + (MAX_LENGTH - 1) + "}";

  private static final Pattern PATTERN = Pattern.compile(REGEX);

  private ClientName() {}

  /**
   * Returns why a stated name is refused, or null if it is accepted. An invalid name is not quoted,
   * because it may be hostile.
   *
   * @param stated empty if the client states none.
   * @param certified the principal in the client's certificate, or null without TLS.
   */
  public static String refusal(final String stated, final String certified) {
    if (stated.isEmpty()) {
      return null;
    }
    if (!PATTERN.matcher(stated).matches()) {
      return "a client's name must start with a letter or a digit, and have at most "
          + MAX_LENGTH
          + " of the characters A-Z a-z 0-9 . _ @ -";
    }
    if (certified != null && !stated.equals(certified)) {
      return "the client states the name "
          + stated
          + ", but its certificate is that of "
          + certified
          + "; state no name with TLS";
    }
    return null;
  }
}
