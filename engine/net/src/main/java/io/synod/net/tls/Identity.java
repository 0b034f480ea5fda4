package io.synod.net.tls;

import io.synod.net.protocol.ClientName;
import java.math.BigInteger;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The party that a certificate names. It is stated by one subject alternative name of the form
 * {@code synod://cluster-ID/ROLE/NAME}, which any PKI can issue.
 *
 * @param name a client's principal, an operator's or archiver's name, or a member's advertised host
 *     and port.
 * @param serial the certificate's serial number.
 */
public record Identity(long clusterId, Role role, String name, BigInteger serial) {
  /** The names that a client or an operator may have, as a regular expression. */
  public static final String NAME = ClientName.REGEX;

  /** The text of a {@link #certificateId}, as a regular expression. */
  public static final String CERTIFICATE_ID = "[0-9a-f]{16}";

  private static final int URI_NAME = 6;
  private static final Pattern URI =
      Pattern.compile(
          "synod://cluster-(\\d{1,19})/(?:(client|operator|archiver)/("
              + NAME
              + ")|member/((?:[\\w.-]{1,253}|%5B[\\p{XDigit}:.]{2,45}%5D):\\d{1,5}))");

  /** What a party may do. No role includes another. */
  public enum Role {
    /** Replicates the log, and serves clients and operators. */
    MEMBER,
    /** Opens sessions, and reads the event feed if it has been given that. */
    CLIENT,
    /** Uses the admin API, and reads the log. */
    OPERATOR,
    /** Reads the log and snapshots. */
    ARCHIVER;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /**
   * Reads the identity of a certificate, without verifying the certificate.
   *
   * @throws IllegalArgumentException if the certificate does not name exactly one party.
   */
  public static Identity of(final X509Certificate certificate) {
    try {
      final Collection<List<?>> names = certificate.getSubjectAlternativeNames();
      final List<String> uris =
          (names == null ? List.<List<?>>of() : names)
              .stream()
                  .filter(name -> name.get(0).equals(URI_NAME))
                  .map(name -> (String) name.get(1))
                  .filter(uri -> uri.toLowerCase(Locale.ROOT).startsWith("synod:"))
                  .toList();
      final Matcher uri = URI.matcher(uris.size() == 1 ? uris.get(0) : "");
      if (uri.matches()) {
        final boolean isMember = uri.group(2) == null;
        return new Identity(
            Long.parseLong(uri.group(1)),
            isMember ? Role.MEMBER : Role.valueOf(uri.group(2).toUpperCase(Locale.ROOT)),
            isMember ? uri.group(4).replace("%5B", "[").replace("%5D", "]") : uri.group(3),
            certificate.getSerialNumber());
      }
    } catch (final CertificateParsingException | NumberFormatException e) {
      throw new IllegalArgumentException("the certificate has a malformed name: " + e, e);
    }
    throw new IllegalArgumentException(
        "the certificate needs exactly one subject alternative name of the form"
            + " URI:synod://cluster-ID/ROLE/NAME, with the role member, client, operator or archiver");
  }

  /** Returns the subject alternative name that states this identity. */
  public String uri() {
    final String path = name.replace("[", "%5B").replace("]", "%5D");
    return "synod://cluster-" + clusterId + "/" + role + "/" + path;
  }

  /**
   * Returns the number by which the certificate is revoked. It also depends on the party, because
   * two authorities may use the same serial number.
   */
  public long certificateId() {
    final byte[] text = (uri() + " " + serial.toString(16)).getBytes(StandardCharsets.US_ASCII);
    try {
      return ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(text)).getLong();
    } catch (final NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }

  /** Returns the name that the application sees. Only a client's has no prefix with its role. */
  public String principal() {
    return role == Role.CLIENT ? name : role + "/" + name;
  }

  /** Returns the role and the name, such as "client app". */
  @Override
  public String toString() {
    return role + " " + name;
  }
}
