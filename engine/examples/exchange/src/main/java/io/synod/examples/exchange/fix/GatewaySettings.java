package io.synod.examples.exchange.fix;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import quickfix.Acceptor;
import quickfix.ConfigError;
import quickfix.FileStoreFactory;
import quickfix.FixVersions;
import quickfix.SessionID;
import quickfix.SessionSettings;

/**
 * The settings of a {@link FixGateway}. They are QuickFIX/J's session settings, with the additional
 * keys that the guide to the gateway lists. The TargetCompID of a session is the client's
 * SenderCompID.
 */
public final class GatewaySettings {
  /** The password that the client must send in its Logon. A session with an identity needs one. */
  public static final String PASSWORD = "Password";

  /** The directory with the account's certificate, if the cluster has TLS. */
  public static final String IDENTITY = "Identity";

  /** QuickFIX/J's key for the port. 0 chooses a free port. */
  public static final String PORT = Acceptor.SETTING_SOCKET_ACCEPT_PORT;

  /** QuickFIX/J's key for whether each message is synced to disk before it is sent. */
  public static final String SYNC = FileStoreFactory.SETTING_FILE_STORE_SYNC;

  private static final String DEFAULTS =
      """
      [default]
      ConnectionType=acceptor
      BeginString=FIX.4.4
      SenderCompID=SYNOD
      NonStopSession=Y
      SocketAcceptAddress=127.0.0.1
      SocketAcceptPort=9880
      SocketReuseAddress=Y
      SocketTcpNoDelay=Y
      TimeStampPrecision=MILLIS
      MaxStoreMiB=4096
      FileStoreSync=Y
      SelfTradePrevention=NONE
      CancelOnDisconnect=N
      DayEnd=23:59:59
      ClusterTimeout=10
      """;

  private final SessionSettings settings;

  /** Creates the default settings, which have no session. */
  public GatewaySettings() {
    this("");
  }

  private GatewaySettings(final String text) {
    try {
      settings = new SessionSettings(new ByteArrayInputStream((DEFAULTS + text).getBytes(UTF_8)));
    } catch (final ConfigError e) {
      throw new IllegalArgumentException("invalid FIX settings: " + e.getMessage(), e);
    } catch (final RuntimeException e) {
      throw new IllegalArgumentException(
          "invalid FIX settings: each line must be [default], [session] or KEY=VALUE", e);
    }
  }

  /**
   * Reads a file with an optional {@code [default]} section and a {@code [session]} per account.
   *
   * @throws IllegalArgumentException if the file is malformed, or if other users can read it.
   */
  public static GatewaySettings load(final Path file) throws IOException {
    final PosixFileAttributeView view =
        Files.getFileAttributeView(file, PosixFileAttributeView.class);
    if (view != null
        && !PosixFilePermissions.toString(view.readAttributes().permissions()).endsWith("------")) {
      throw new IllegalArgumentException(
          file + " holds passwords, but other users have access to it: run chmod 600 " + file);
    }
    return new GatewaySettings(Files.readString(file));
  }

  /** Sets a value for all sessions that do not have their own. */
  public GatewaySettings set(final String key, final Object value) {
    settings.setString(key, value.toString());
    return this;
  }

  /** Adds the session of the client with the given SenderCompID, or adds values to that session. */
  public GatewaySettings session(final String compId, final Map<String, String> values) {
    final String own = settings.getDefaultProperties().getProperty(SessionSettings.SENDERCOMPID);
    final SessionID id = new SessionID(FixVersions.BEGINSTRING_FIX44, own, compId);
    settings.setString(id, SessionSettings.TARGETCOMPID, compId);
    values.forEach((key, value) -> settings.setString(id, key, value));
    return this;
  }

  SessionSettings sessionSettings() {
    return settings;
  }
}
