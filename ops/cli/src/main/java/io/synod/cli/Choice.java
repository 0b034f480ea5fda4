package io.synod.cli;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.TypeConversionException;

/** The spelling of enum constants on the command line: any case, with hyphens for underscores. */
public final class Choice {
  private Choice() {}

  /** Makes every enum option of a command and of its subcommands accept this spelling. */
  public static CommandLine register(final CommandLine command) {
    for (final ArgSpec argument : command.getCommandSpec().args()) {
      for (final Class<?> type : argument.auxiliaryTypes()) {
        if (type.isEnum()) {
          register(command, type);
        }
      }
    }
    command.getSubcommands().values().forEach(Choice::register);
    return command;
  }

  /** Returns a constant as it is written on the command line. */
  public static String word(final Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static <T> void register(final CommandLine command, final Class<T> type) {
    command.registerConverter(type, text -> parse(type.getEnumConstants(), text));
  }

  private static <T> T parse(final T[] constants, final String text) {
    final List<String> words = Arrays.stream(constants).map(each -> word((Enum<?>) each)).toList();
    final int index = words.indexOf(text.toLowerCase(Locale.ROOT).replace('_', '-'));
    if (index < 0) {
      throw new TypeConversionException("'" + text + "' is not one of " + String.join(", ", words));
    }
    return constants[index];
  }
}
