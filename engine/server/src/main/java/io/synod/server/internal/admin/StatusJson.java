package io.synod.server.internal.admin;

import static java.util.stream.Collectors.joining;

import io.synod.server.common.StateHash;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;

/** Formats a node's status as JSON. */
final class StatusJson {
  private StatusJson() {}

  static String of(final AdminSource source) {
    return "{\"settings\":"
        + object(source.settings(), StatusJson::quoted)
        + ",\"metrics\":"
        + object(source.metrics(), String::valueOf)
        + ",\"warnings\":"
        + source.warnings().stream().map(StatusJson::quoted).collect(joining(",", "[", "]"))
        + ",\"role\":"
        + quoted(role(source))
        + ",\"failure\":"
        + quoted(source.failure())
        + "}\n";
  }

  static String of(final StateHash hash) {
    return String.format(
        Locale.ROOT,
        "{\"appliedThrough\":%d,\"stateHash\":\"%016x\",\"hashVersion\":%d}\n",
        hash.appliedThrough(),
        hash.hash(),
        hash.hashVersion());
  }

  static String quoted(final String text) {
    final StringBuilder quoted = new StringBuilder("\"");
    for (int i = 0; i < text.length(); i++) {
      final char c = text.charAt(i);
      if (c == '"' || c == '\\') {
        quoted.append('\\').append(c);
      } else if (c < ' ') {
        quoted.append(String.format(Locale.ROOT, "\\u%04x", (int) c));
      } else {
        quoted.append(c);
      }
    }
    return quoted.append('"').toString();
  }

  /** Spells a constant in lower case with hyphens. */
  static String name(final Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  private static String role(final AdminSource source) {
    return source
        .knownMembership()
        .member(Integer.parseInt(source.settings().getOrDefault("node.id", "0")))
        .map(member -> name(member.role()))
        .orElse("removed");
  }

  static <V> String object(final Map<?, V> values, final Function<V, String> format) {
    return values.entrySet().stream()
        .map(entry -> quoted(entry.getKey().toString()) + ':' + format.apply(entry.getValue()))
        .collect(joining(",", "{", "}"));
  }
}
