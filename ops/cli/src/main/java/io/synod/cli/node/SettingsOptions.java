package io.synod.cli.node;

import io.synod.cli.Arguments;
import io.synod.cli.IdentityOption;
import io.synod.cli.SettingsSources;
import io.synod.cli.UserException;
import io.synod.server.internal.config.NodeConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * The arguments that give a node's settings: a file, environment variables, and overrides from the
 * command line. Each overrides those before it.
 */
public final class SettingsOptions {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Parameters(
      paramLabel = "CONFIG",
      arity = "0..1",
      description =
          "The node's settings file. Environment variables override it, such as SYNOD_DATA_DIR"
              + " for data.dir.")
  private Path config;

  @Option(
      names = "--set",
      paramLabel = "name=value",
      description = "Overrides a setting in the file or the environment. May be repeated.")
  private List<String> overrides = new ArrayList<>();

  /**
   * Reads the file that is given or implied, and applies the overrides, but does not validate them.
   */
  public NodeConfig.Builder builder() {
    final boolean namesCluster =
        overrides.stream().anyMatch(each -> each.matches("\\s*(members|join)\\s*=.*"));
    return builder(
        config == null && !namesCluster ? IdentityOption.impliedSettings(spec) : file(), Map.of());
  }

  /**
   * Like {@link #builder()}, with the settings for which {@code synod node} has options of its own.
   * It never implies the installed node, which belongs to its unit.
   */
  public NodeConfig.Builder builder(final Map<String, String> options) {
    return builder(file(), options);
  }

  /** Returns true if no file, variable or override says where a node or its cluster is. */
  boolean namesNoNode() {
    return file() == null
        && !SettingsSources.isClusterInEnvironment()
        && overrides.stream()
            .noneMatch(each -> each.matches("\\s*(members|join|address|data[.]dir)\\s*=.*"));
  }

  private NodeConfig.Builder builder(final Path file, final Map<String, String> options) {
    if (file == null
        && options.isEmpty()
        && overrides.isEmpty()
        && !SettingsSources.isClusterInEnvironment()) {
      throw new ParameterException(
          spec.commandLine(),
          "Missing required parameter: 'CONFIG' (or set SYNOD_MEMBERS or SYNOD_JOIN)");
    }
    final Map<String, String> settings = new LinkedHashMap<>(options);
    for (final String override : overrides) {
      final int equals = override.indexOf('=');
      Arguments.check(spec, equals > 0, "--set " + override + " must have the form name=value");
      final String name = override.substring(0, equals).strip();
      if (settings.put(name, override.substring(equals + 1).strip()) != null) {
        throw new ParameterException(
            spec.commandLine(), "--set " + name + " is given twice: keep one of them");
      }
    }
    final NodeConfig.Builder builder = load(file);
    settings.forEach(builder::set);
    return builder;
  }

  /** Validates settings, and reports problems without a stack trace. */
  public static NodeConfig build(final NodeConfig.Builder builder) {
    try {
      return builder.build();
    } catch (final IllegalArgumentException e) {
      throw new UserException(e.getMessage(), e);
    }
  }

  private Path file() {
    return config == null ? IdentityOption.settingsOf(spec) : config;
  }

  private static NodeConfig.Builder load(final Path file) {
    try {
      return SettingsSources.read(file);
    } catch (final IllegalArgumentException e) {
      throw new UserException(e.getMessage(), e);
    }
  }
}
