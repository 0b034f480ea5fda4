package io.synod.examples.exchange.fix;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import quickfix.Acceptor;
import quickfix.ConfigError;
import quickfix.FileStoreFactory;
import quickfix.FixVersions;
import quickfix.Session;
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

  /** With N, the gateway may listen without TLS on an address other than loopback. */
  public static final String TLS_REQUIRED = "TlsRequired";

  private static final Map<String, String> DEFAULTS =
      Map.ofEntries(
          Map.entry("ConnectionType", "acceptor"),
          Map.entry("BeginString", FixVersions.BEGINSTRING_FIX44),
          Map.entry("SenderCompID", "SYNOD"),
          Map.entry("NonStopSession", "Y"),
          Map.entry("SocketAcceptAddress", "127.0.0.1"),
          Map.entry(PORT, "9880"),
          Map.entry("SocketReuseAddress", "Y"),
          Map.entry("SocketTcpNoDelay", "Y"),
          Map.entry("SocketUseSSL", "N"),
          Map.entry("NeedClientAuth", "N"),
          Map.entry(TLS_REQUIRED, "Y"),
          Map.entry("TimeStampPrecision", "MILLIS"),
          Map.entry("MaxStoreMiB", "4096"),
          Map.entry(SYNC, "Y"),
          Map.entry("SelfTradePrevention", "NONE"),
          Map.entry("CancelOnDisconnect", "N"),
          Map.entry("DayEnd", "23:59:59"),
          Map.entry("ClusterTimeout", "10"));

  private final Map<String, String> defaults = new HashMap<>(DEFAULTS);
  private final Map<String, Map<String, String>> sessions = new LinkedHashMap<>();

  /** Creates the default settings, which have no session. */
  public GatewaySettings() {}

  /**
   * Reads a file with an optional {@code [default]} section and a {@code [session]} per account.
   *
   * @throws IllegalArgumentException if the file is malformed, has an unknown key, or can be read
   *     by other users.
   */
  public static GatewaySettings load(final Path file) throws IOException {
    final PosixFileAttributeView view =
        Files.getFileAttributeView(file, PosixFileAttributeView.class);
    if (view != null
        && !PosixFilePermissions.toString(view.readAttributes().permissions()).endsWith("------")) {
      throw new IllegalArgumentException(
          file + " holds passwords, but other users have access to it: run chmod 600 " + file);
    }
    final SettingsFile content = new SettingsFile(file);
    final GatewaySettings settings = new GatewaySettings();
    content.defaults.forEach(settings::set);
    content.sessions.forEach(settings::session);
    return settings;
  }

  /**
   * Sets a value for all sessions that do not have their own.
   *
   * @throws IllegalArgumentException if the key is unknown.
   */
  public GatewaySettings set(final String key, final Object value) {
    SettingKeys.check(key);
    defaults.put(key, value.toString().trim());
    return this;
  }

  /**
   * Adds the session of the client with the given SenderCompID, or adds values to that session.
   *
   * @throws IllegalArgumentException if a key is unknown.
   */
  public GatewaySettings session(final String compId, final Map<String, String> values) {
    values.keySet().forEach(SettingKeys::check);
    final Map<String, String> session = sessions.computeIfAbsent(compId, id -> new HashMap<>());
    values.forEach((key, value) -> session.put(key, value.trim()));
    session.put(SessionSettings.TARGETCOMPID, compId);
    return this;
  }

  /** Returns the keys that are valid for QuickFIX/J, but have no effect where they are set. */
  Set<String> unusedKeys() {
    final Set<String> keys = new TreeSet<>();
    defaults.keySet().stream().filter(SettingKeys::isUnused).forEach(keys::add);
    sessions.values().stream()
        .flatMap(session -> session.keySet().stream())
        .filter(key -> SettingKeys.isUnused(key) || SettingKeys.isSocketOption(key))
        .forEach(keys::add);
    return keys;
  }

  SessionSettings sessionSettings() throws ConfigError {
    if (sessions.isEmpty()) {
      throw new ConfigError("there is no session: add a [session] for each account");
    }
    final SessionSettings settings = new NamingSettings();
    defaults.forEach(settings::setString);
    for (final Map<String, String> session : sessions.values()) {
      final Map<String, String> values = new HashMap<>(defaults);
      values.putAll(session);
      // QuickFIX/J would skip an address that follows a space.
      values.computeIfPresent(
          Session.SETTING_ALLOWED_REMOTE_ADDRESSES,
          (key, list) -> list.replaceAll("\\h*,\\h*", ","));
      final SessionID id =
          new SessionID(
              values.get(SessionSettings.BEGINSTRING),
              values.get(SessionSettings.SENDERCOMPID),
              values.get(SessionSettings.SENDERSUBID),
              values.get(SessionSettings.SENDERLOCID),
              values.get(SessionSettings.TARGETCOMPID),
              values.get(SessionSettings.TARGETSUBID),
              values.get(SessionSettings.TARGETLOCID),
              null);
      values.forEach((key, value) -> settings.setString(id, key, value));
    }
    return settings;
  }

  /** Adds the key to QuickFIX/J's complaint about a value. */
  private static final class NamingSettings extends SessionSettings {
    @Override
    public boolean getBool(final SessionID id, final String key) throws ConfigError {
      return match(id, key, "Y|N", "Y or N").equals("Y");
    }

    @Override
    public long getLong(final SessionID id, final String key) throws ConfigError {
      return Long.parseLong(match(id, key, "[-+]?\\d{1,18}", "a whole number"));
    }

    private String match(
        final SessionID id, final String key, final String pattern, final String expected)
        throws ConfigError {
      final String value = getString(id, key);
      if (!value.matches(pattern)) {
        throw new ConfigError(key + " must be " + expected + ", but is '" + value + "'");
      }
      return value;
    }
  }
}
