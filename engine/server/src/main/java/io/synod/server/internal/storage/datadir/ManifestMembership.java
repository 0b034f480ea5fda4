package io.synod.server.internal.storage.datadir;

import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import io.synod.paxos.Member;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;

/**
 * The lines of the {@link NodeManifest} that describe the node's membership.
 *
 * @param diskId the random number by which a configuration names this directory. It is not 0.
 * @param sealed a lower bound of the configuration number in the {@link SealFile}, or 0 if that
 *     file has not been created yet.
 * @param isRemoved whether the node has seen its removal settle.
 */
public record ManifestMembership(
    Enrollment enrollment, long diskId, int sealed, boolean isRemoved) {
  /** Returns the membership of a new directory, whose disk id is derived from a random number. */
  public static ManifestMembership create(final Enrollment enrollment, final long random) {
    return new ManifestMembership(
        enrollment, random == Member.BOOTSTRAP_DISK ? 1 : random, 0, false);
  }

  public ManifestMembership withSealed(final int number) {
    return new ManifestMembership(enrollment, diskId, number, isRemoved);
  }

  /** Replaces the first configuration. A founder also takes the disk id that it has there. */
  public ManifestMembership withOrigin(final Configuration origin, final int nodeId) {
    final boolean isFounder = origin.indexOf(nodeId) >= 0 && origin.member(nodeId).takesPart();
    return new ManifestMembership(
        enrollment.withOrigin(origin),
        isFounder ? origin.member(nodeId).diskId() : diskId,
        sealed,
        isRemoved);
  }

  public ManifestMembership removed() {
    return new ManifestMembership(enrollment, diskId, sealed, true);
  }

  /** Returns the lines, each after a line feed. */
  String format() {
    return "\ndiskId="
        + HexFormat.of().toHexDigits(diskId)
        + "\nisBootstrapped="
        + enrollment.isBootstrapped()
        + "\nisRemoved="
        + isRemoved
        + "\nsealed="
        + sealed
        + "\norigin="
        + encode(enrollment.origin())
        + (enrollment.joined().equals(enrollment.origin())
            ? ""
            : "\njoined=" + encode(enrollment.joined()));
  }

  static ManifestMembership parse(final Map<String, String> values) {
    final String origin = values.get("origin");
    return new ManifestMembership(
        new Enrollment(
            decode(origin),
            decode(values.getOrDefault("joined", origin)),
            Boolean.parseBoolean(values.get("isBootstrapped"))),
        HexFormat.fromHexDigitsToLong(values.get("diskId")),
        Integer.parseInt(values.get("sealed")),
        Boolean.parseBoolean(values.get("isRemoved")));
  }

  private static String encode(final Configuration configuration) {
    return Base64.getEncoder().encodeToString(ConfigurationCodec.encode(configuration));
  }

  private static Configuration decode(final String text) {
    return ConfigurationCodec.decode(Base64.getDecoder().decode(text));
  }
}
