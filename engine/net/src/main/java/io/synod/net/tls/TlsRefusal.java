package io.synod.net.tls;

import java.util.Locale;
import java.util.Optional;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;

/** A handshake has failed with a fatal alert (RFC 8446, 6.2) that Synod can explain to its user. */
public final class TlsRefusal extends SSLHandshakeException {
  private static final long serialVersionUID = 1;

  /** The alerts about this side's certificate, and the one about the application protocol. */
  public enum Alert {
    BAD_CERTIFICATE(42),
    UNSUPPORTED_CERTIFICATE(43),
    CERTIFICATE_REVOKED(44),
    CERTIFICATE_EXPIRED(45),
    CERTIFICATE_UNKNOWN(46),
    UNKNOWN_CA(48),
    CERTIFICATE_REQUIRED(116),
    NO_APPLICATION_PROTOCOL(120);

    final int code;

    Alert(final int code) {
      this.code = code;
    }

    /**
     * Explains a node's alert about a certificate that has no {@link TlsContext#refusal}. The JDK
     * does not let a server choose its alert: it sends certificate_unknown for every certificate
     * that it rejects. The other alerts mean that none was sent, because the node has asked for
     * other authorities.
     */
    public String explainCertificate() {
      return this == CERTIFICATE_UNKNOWN
          ? "it is revoked, so get a new one with synod cert renew; if synod cert list disagrees, check the node's clock and log"
          : "the node does not trust its authority; give both sides the same "
              + TlsContext.AUTHORITIES_FILE;
    }
  }

  private final Alert alert;

  TlsRefusal(final Alert alert, final String message) {
    super(message);
    this.alert = alert;
  }

  /** Returns the alert behind a failure of either TLS library, if it is one of {@link Alert}. */
  public static Optional<Alert> alertOf(final SSLException failure) {
    return failure instanceof TlsRefusal refusal
        ? Optional.of(refusal.alert)
        : alertInMessageOfJdk(String.valueOf(failure.getMessage()));
  }

  /** The JDK reveals an alert only in the message of its exception. */
  private static Optional<Alert> alertInMessageOfJdk(final String message) {
    if (message.endsWith("No matching application layer protocol values")) {
      return Optional.of(Alert.NO_APPLICATION_PROTOCOL);
    }
    for (final Alert alert : Alert.values()) {
      if (message.endsWith("Received fatal alert: " + alert.name().toLowerCase(Locale.ROOT))) {
        return Optional.of(alert);
      }
    }
    return Optional.empty();
  }
}
