package io.synod.examples.exchange.fix;

import io.synod.client.ClientContext;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.SelfTradePrevention;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.LocalTime;
import java.util.Collection;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import quickfix.ConfigError;
import quickfix.FileUtil;
import quickfix.FixVersions;
import quickfix.SessionID;
import quickfix.SessionSettings;

/**
 * The validated {@link GatewaySettings} of one session.
 *
 * @param password is empty if the client needs none.
 * @param identity the directory with the account's certificate, or null.
 * @param account the URI by which that certificate names the account, or empty without one.
 */
record SessionOptions(
    String password,
    Path identity,
    String account,
    SelfTradePrevention selfTradePrevention,
    Flag cancelOnDisconnect,
    LocalTime dayEnd,
    Duration clusterTimeout,
    long maxStoreBytes,
    boolean isSynced) {

  /** The gateway's guarantees depend on these defaults of QuickFIX/J. */
  private static final Map<String, String> FIXED =
      Map.ofEntries(
          Map.entry("ConnectionType", "acceptor"),
          Map.entry("AcceptorTemplate", "N"),
          Map.entry("PersistMessages", "Y"),
          Map.entry("ValidateSequenceNumbers", "Y"),
          Map.entry("UseDataDictionary", "Y"),
          Map.entry("ValidateIncomingMessage", "Y"),
          Map.entry("RejectInvalidMessage", "Y"),
          Map.entry("RejectMessageOnUnhandledException", "N"),
          Map.entry("ResetOnDisconnect", "N"),
          Map.entry("ResetOnLogout", "N"),
          Map.entry("NonStopSession", "Y"),
          Map.entry("ResetOnError", "N"),
          Map.entry("DisableHeartBeatCheck", "N"),
          Map.entry("ResendRequestChunkSize", "0"));

  static SessionOptions of(final SessionSettings settings, final SessionID id) throws ConfigError {
    final String name = id.getTargetCompID();
    final Properties values = settings.getSessionProperties(id, true);
    final String password = values.getProperty(GatewaySettings.PASSWORD, "");
    final String directory = values.getProperty(GatewaySettings.IDENTITY, "");
    try {
      require(name.matches("[\\w.-]{1,32}"), "TargetCompID must be 1 to 32 of A-Z a-z 0-9 _ . -");
      require(id.getBeginString().equals(FixVersions.BEGINSTRING_FIX44), "only FIX.4.4 works");
      require(
          directory.isEmpty() || !password.isEmpty(),
          "a session with an Identity needs a Password");
      FIXED.forEach(
          (key, value) ->
              require(values.getProperty(key, value).equals(value), key + " must be " + value));
      checkPort(values);
      final Path identity = directory.isEmpty() ? null : Path.of(directory);
      final String prevention =
          value(
              values,
              "SelfTradePrevention",
              "NONE|CANCEL_(RESTING|INCOMING|BOTH)",
              "NONE, CANCEL_RESTING, CANCEL_INCOMING or CANCEL_BOTH");
      final String dayEnd = value(values, "DayEnd", "([01]\\d|2[0-3])(:[0-5]\\d){1,2}", "HH:MM:SS");
      final String timeout =
          value(values, "ClusterTimeout", "[1-9]\\d{0,5}", "1 to 999999 seconds");
      return new SessionOptions(
          password,
          identity,
          identity == null ? "" : account(identity.resolve("tls.crt")),
          SelfTradePrevention.valueOf(prevention),
          isYes(values, "CancelOnDisconnect") ? Flag.YES : Flag.NO,
          LocalTime.parse(dayEnd),
          Duration.ofSeconds(Long.parseLong(timeout)),
          Long.parseLong(value(values, "MaxStoreMiB", "[1-9]\\d{0,5}", "1 to 999999")) << 20,
          isYes(values, GatewaySettings.SYNC));
    } catch (final IllegalArgumentException e) {
      throw new ConfigError("session " + name + ": " + e.getMessage());
    }
  }

  /** Gives a client the account's certificate. */
  ClientContext secure(final ClientContext client) {
    return identity == null ? client : client.tls(identity);
  }

  /** Refuses the values with which QuickFIX/J would protect the port less than they seem to say. */
  private static void checkPort(final Properties values) {
    final String port = value(values, GatewaySettings.PORT, "\\d{1,5}", "0 to 65535");
    require(Integer.parseInt(port) <= 65_535, GatewaySettings.PORT + " must be 0 to 65535");
    final String host = values.getProperty("SocketAcceptAddress");
    final boolean isLoopback = resolve("SocketAcceptAddress", host).isLoopbackAddress();
    final boolean isTlsRequired = isYes(values, GatewaySettings.TLS_REQUIRED);
    final boolean hasTls = isYes(values, "SocketUseSSL");
    require(
        hasTls || isLoopback || !isTlsRequired,
        "SocketAcceptAddress="
            + host
            + " is not a loopback address, and without TLS the network could read the passwords and"
            + " forge orders: set SocketUseSSL=Y, SocketKeyStore and SocketKeyStorePassword, or"
            + " set TlsRequired=N if you trust the network");
    if (hasTls) {
      // Without a key QuickFIX/J would start, and then fail every handshake.
      requireStore(values, "SocketKeyStore", "SocketUseSSL=Y");
    }
    if (isYes(values, "NeedClientAuth")) {
      require(hasTls, "NeedClientAuth=Y needs SocketUseSSL=Y");
      // Without its own trust store, QuickFIX/J accepts the certificates of strangers.
      requireStore(values, "SocketTrustStore", "NeedClientAuth=Y");
    }
    // QuickFIX/J skips what it cannot resolve, and admits every address if nothing remains.
    for (final String each : values.getProperty("AllowedRemoteAddresses", "").split(",", -1)) {
      resolve("AllowedRemoteAddresses", each);
    }
  }

  private static InetAddress resolve(final String key, final String host) {
    try {
      return InetAddress.getByName(host);
    } catch (final UnknownHostException e) {
      throw new IllegalArgumentException(
          key + " has '" + host + "', which is neither an IP address nor a known host name", e);
    }
  }

  private static void requireStore(final Properties values, final String key, final String user) {
    final String name = values.getProperty(key, "");
    require(!name.isEmpty(), user + " needs " + key + ": set it to the store's file");
    try (InputStream store = FileUtil.open(SessionOptions.class, name)) {
      require(store != null, key + "=" + name + " cannot be read: correct the path or the mode");
    } catch (final IOException e) {
      throw new IllegalArgumentException(key + "=" + name + " cannot be read: " + e, e);
    }
  }

  private static String account(final Path file) {
    try {
      final String text = String.join("\n", SettingsFile.lines(file));
      final InputStream in = new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
      final X509Certificate certificate =
          (X509Certificate) CertificateFactory.getInstance("X.509").generateCertificate(in);
      return Stream.ofNullable(certificate.getSubjectAlternativeNames())
          .flatMap(Collection::stream)
          .map(name -> name.get(1).toString())
          .filter(name -> name.startsWith("synod:"))
          .collect(Collectors.joining());
    } catch (final IOException | CertificateException e) {
      throw new IllegalArgumentException("Identity must be a client's directory: " + e, e);
    }
  }

  private static boolean isYes(final Properties values, final String key) {
    return value(values, key, "Y|N", "Y or N").equals("Y");
  }

  private static String value(
      final Properties values, final String key, final String pattern, final String expected) {
    final String value = values.getProperty(key);
    require(value.matches(pattern), key + " must be " + expected + ", but is '" + value + "'");
    return value;
  }

  private static void require(final boolean condition, final String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }
}
