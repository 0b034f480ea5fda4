package io.synod.examples.exchange.fix;

import io.synod.client.Credentials;
import io.synod.client.SharedSecret;
import io.synod.examples.exchange.codec.Flag;
import io.synod.examples.exchange.codec.SelfTradePrevention;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.LocalTime;
import java.util.Properties;
import quickfix.ConfigError;
import quickfix.FieldConvertError;
import quickfix.FixVersions;
import quickfix.SessionID;
import quickfix.SessionSettings;

/**
 * The validated {@link GatewaySettings} of one session.
 *
 * @param password is empty if the client needs none.
 * @param secretFile is empty for the account with the empty name.
 */
record SessionOptions(
    String password,
    String secretFile,
    Credentials credentials,
    SelfTradePrevention selfTradePrevention,
    Flag cancelOnDisconnect,
    LocalTime dayEnd,
    Duration clusterTimeout,
    boolean isSynced) {

  static SessionOptions of(final SessionSettings settings, final SessionID id) throws ConfigError {
    final String name = id.getTargetCompID();
    final Properties values = settings.getSessionProperties(id, true);
    final String password = values.getProperty(GatewaySettings.PASSWORD, "");
    final String secret = values.getProperty(GatewaySettings.SECRET_FILE, "");
    final String prevention = values.getProperty(GatewaySettings.SELF_TRADE_PREVENTION);
    try {
      require(name.matches("[\\w.-]{1,32}"), "TargetCompID must be 1 to 32 of A-Z a-z 0-9 _ . -");
      require(id.getBeginString().equals(FixVersions.BEGINSTRING_FIX44), "only FIX.4.4 works");
      require(
          secret.isEmpty() || !password.isEmpty(), "a session with a SecretFile needs a Password");
      require(
          prevention.matches("NONE|CANCEL_(RESTING|INCOMING|BOTH)"),
          "SelfTradePrevention must be NONE, CANCEL_RESTING, CANCEL_INCOMING or CANCEL_BOTH");
      final long timeout = settings.getLong(id, GatewaySettings.CLUSTER_TIMEOUT);
      require(timeout > 0, "ClusterTimeout must be at least 1 second");
      return new SessionOptions(
          password,
          secret,
          secret.isEmpty() ? Credentials.NONE : SharedSecret.load(Path.of(secret)),
          SelfTradePrevention.valueOf(prevention),
          settings.getBool(id, GatewaySettings.CANCEL_ON_DISCONNECT) ? Flag.YES : Flag.NO,
          LocalTime.parse(values.getProperty(GatewaySettings.DAY_END)),
          Duration.ofSeconds(timeout),
          settings.getBool(id, GatewaySettings.SYNC));
    } catch (final IllegalArgumentException | DateTimeException | FieldConvertError e) {
      throw new ConfigError("session " + name + ": " + e.getMessage());
    }
  }

  private static void require(final boolean condition, final String problem) {
    if (!condition) {
      throw new IllegalArgumentException(problem);
    }
  }
}
