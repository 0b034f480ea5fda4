package io.synod.server.internal.config;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads settings from environment variables. The variable of a setting is {@code SYNOD_} followed
 * by its name in upper case with underscores, such as {@code SYNOD_DATA_DIR} for {@code data.dir}.
 *
 * <p>An unknown variable with this prefix is an error, because a misspelt {@code SYNOD_DURABILITY}
 * would otherwise start a node with a weaker guarantee.
 */
public final class EnvironmentSettings {
  private static final String PREFIX = "SYNOD_";

  /** The variables that the launcher and the synod command read for themselves. */
  private static final List<String> NOT_SETTINGS =
      List.of(
          "SYNOD_CLASS_PATH",
          "SYNOD_IDENTITY",
          "SYNOD_JAVA_OPTS",
          "SYNOD_LOG_FORMAT",
          "SYNOD_LOG_LEVEL",
          "SYNOD_TOKEN_FILE",
          "SYNOD_TOOL_OPTS");

  /** Kubernetes sets these in every pod for each service whose name starts with "synod". */
  private static final Pattern SERVICE_VARIABLE =
      Pattern.compile(
          ".*_(SERVICE_HOST|SERVICE_PORT(_.+)?|PORT_\\d+_(TCP|UDP|SCTP)(_PROTO|_PORT|_ADDR)?)");

  /**
   * The value of a service's NAME_PORT variable. The name alone does not identify this variable,
   * because a service named synod-http sets SYNOD_HTTP_PORT, which is also a setting.
   */
  private static final Pattern SERVICE_ADDRESS = Pattern.compile("(tcp|udp|sctp)://.*");

  private EnvironmentSettings() {}

  /** Returns the name of the environment variable that gives a setting. */
  public static String variableOf(final Setting<?> setting) {
    return PREFIX + setting.name().toUpperCase(Locale.ROOT).replace('.', '_');
  }

  /** Returns true if a variable is a setting, or would be reported as an unknown setting. */
  public static boolean isSetting(final String variable, final String value) {
    return variable.startsWith(PREFIX)
        && !NOT_SETTINGS.contains(variable)
        && !SERVICE_VARIABLE.matcher(variable).matches()
        && !(variable.endsWith("_PORT") && SERVICE_ADDRESS.matcher(value).matches());
  }

  /**
   * Returns the texts of the settings by name, and adds a problem for each unknown variable. An
   * empty variable counts as unset: a template with a missing value produces one, and that must not
   * switch off a key file that the settings file names.
   */
  static Map<String, String> read(
      final Map<String, String> environment, final List<String> problems) {
    final Map<String, Setting<?>> settings = new LinkedHashMap<>();
    NodeSettings.all().forEach(setting -> settings.put(variableOf(setting), setting));
    final Map<String, String> texts = new LinkedHashMap<>();
    for (final Map.Entry<String, String> entry : new TreeMap<>(environment).entrySet()) {
      final String variable = entry.getKey();
      final String value = entry.getValue().strip();
      if (value.isEmpty() || !isSetting(variable, value)) {
        continue;
      }
      if (settings.containsKey(variable)) {
        texts.put(settings.get(variable).name(), value);
      } else {
        final String nearest =
            SettingsParser.nearest(
                variable.toUpperCase(Locale.ROOT),
                Stream.concat(settings.keySet().stream(), NOT_SETTINGS.stream()).toList());
        problems.add(
            "the environment variable "
                + variable
                + " is not a setting"
                + (nearest == null ? ": unset it" : "; did you mean " + nearest + "?"));
      }
    }
    return texts;
  }
}
