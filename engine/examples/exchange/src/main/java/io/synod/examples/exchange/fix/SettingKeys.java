package io.synod.examples.exchange.fix;

import java.lang.reflect.Field;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import quickfix.Acceptor;
import quickfix.FileLogFactory;
import quickfix.FileStoreFactory;
import quickfix.JdbcSetting;
import quickfix.SLF4JLogFactory;
import quickfix.ScreenLogFactory;
import quickfix.Session;
import quickfix.SessionFactory;
import quickfix.mina.NetworkingOptions;
import quickfix.mina.ssl.SSLSupport;

/** The keys of {@link GatewaySettings}: the gateway's own, and those of a QuickFIX/J acceptor. */
final class SettingKeys {
  private static final Set<String> SOCKET_OPTIONS = declaredBy(NetworkingOptions.class);

  /** The gateway has its own store and log and no schedule, and the client sets the heartbeat. */
  private static final Set<String> UNUSED =
      union(
          declaredBy(
              FileLogFactory.class,
              JdbcSetting.class,
              SLF4JLogFactory.class,
              ScreenLogFactory.class),
          FileStoreFactory.SETTING_FILE_STORE_PATH,
          FileStoreFactory.SETTING_FILE_STORE_MAX_CACHED_MSGS,
          "StartTime",
          "EndTime",
          "StartDay",
          "EndDay",
          "Weekdays",
          "TimeZone",
          "HeartBtInt",
          "ReconnectInterval");

  private static final Set<String> OTHERS =
      union(
          declaredBy(Acceptor.class, Session.class, SessionFactory.class, SSLSupport.class),
          "BeginString",
          "SenderCompID",
          "SenderSubID",
          "SenderLocationID",
          "TargetCompID",
          "TargetSubID",
          "TargetLocationID",
          GatewaySettings.IDENTITY,
          GatewaySettings.PASSWORD,
          GatewaySettings.SYNC,
          GatewaySettings.TLS_REQUIRED,
          "SelfTradePrevention",
          "CancelOnDisconnect",
          "DayEnd",
          "ClusterTimeout",
          "MaxStoreMiB");

  private SettingKeys() {}

  /** Throws {@link IllegalArgumentException} if there is no such key. */
  static void check(final String key) {
    final String name = key.replaceFirst("^(LogonTag)\\d+$", "$1");
    final String known =
        Stream.of(OTHERS, SOCKET_OPTIONS, UNUSED)
            .flatMap(Set::stream)
            .filter(name::equalsIgnoreCase)
            .findAny()
            .orElse(null);
    if (!name.equals(known)) {
      throw new IllegalArgumentException(
          "the gateway has no setting "
              + key
              + (known == null
                  ? ": correct its spelling, or delete it"
                  : "; did you mean " + known + "?"));
    }
  }

  /** Whether a key has no effect, although an ordinary file for an acceptor may have it. */
  static boolean isUnused(final String key) {
    return UNUSED.contains(key);
  }

  /** Whether QuickFIX/J reads a key only from the section [default]. */
  static boolean isSocketOption(final String key) {
    return SOCKET_OPTIONS.contains(key);
  }

  /** QuickFIX/J has no list of its keys, but a constant for each. */
  private static Set<String> declaredBy(final Class<?>... types) {
    return Stream.of(types)
        .flatMap(type -> Stream.of(type.getFields()))
        .filter(field -> field.getName().startsWith("SETTING_"))
        .map(SettingKeys::valueOf)
        .collect(Collectors.toSet());
  }

  private static String valueOf(final Field constant) {
    try {
      return (String) constant.get(null);
    } catch (final IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Set<String> union(final Set<String> keys, final String... more) {
    final Set<String> all = new HashSet<>(keys);
    all.addAll(Set.of(more));
    return Set.copyOf(all);
  }
}
