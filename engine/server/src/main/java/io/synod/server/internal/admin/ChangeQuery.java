package io.synod.server.internal.admin;

import io.synod.server.internal.group.ChangeRequest;
import io.synod.server.internal.group.Edit;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;

/**
 * Converts a {@link ChangeRequest} to and from the query string of {@code POST /v1/members}, such
 * as {@code promote=4&remove=1}. An unknown parameter is an error, because a change must never take
 * effect in part.
 */
public final class ChangeQuery {
  private ChangeQuery() {}

  /** Returns the query string of a request, without its timeout. */
  public static String format(final ChangeRequest request) {
    final StringJoiner query = new StringJoiner("&");
    request.edits().forEach(edit -> query.add(format(edit)));
    if (request.expectedNumber() != 0) {
      query.add(parameter("expect", request.expectedNumber()));
    }
    return query.add(parameter("request", request.id())).toString();
  }

  /**
   * Parses a query string. The leader checks later whether the edits make sense.
   *
   * @param query null if the request has none.
   * @throws IllegalArgumentException if a parameter is unknown or malformed.
   */
  public static ChangeRequest parse(final String query) {
    if (query == null || query.isEmpty()) {
      throw new IllegalArgumentException("give the edits in the query, as in /v1/members?remove=3");
    }
    final List<Edit> edits = new ArrayList<>();
    long id = 0;
    int expectedNumber = 0;
    for (final String parameter : query.split("&", -1)) {
      final String[] parts = parameter.split("=", 2);
      try {
        final String value =
            URLDecoder.decode(parts.length < 2 ? "" : parts[1], StandardCharsets.UTF_8);
        switch (parts[0]) {
          case "request" -> id = Long.parseLong(value);
          case "expect" -> expectedNumber = Integer.parseInt(value);
          default -> edits.add(parse(parts[0], value));
        }
      } catch (final IllegalArgumentException e) {
        final String reason =
            e instanceof NumberFormatException ? "expected a number" : e.getMessage();
        throw new IllegalArgumentException("invalid parameter " + parameter + ": " + reason, e);
      }
    }
    return new ChangeRequest(id, expectedNumber, 0, edits);
  }

  private static Edit parse(final String name, final String value) {
    final String[] parts = value.split(",", 2);
    final String first = parts[0];
    final String second = parts.length < 2 ? "" : parts[1];
    return switch (name) {
      case "add", "add-witness" ->
          new Edit.Add(
              first, name.equals("add-witness"), second.isEmpty() ? 0 : Integer.parseInt(second));
      case "promote" -> new Edit.Promote(Integer.parseInt(value));
      case "demote" -> new Edit.Demote(Integer.parseInt(value));
      case "remove" -> new Edit.Remove(Integer.parseInt(value));
      case "replace" -> new Edit.Replace(Integer.parseInt(first), second);
      case "move" -> new Edit.Move(Integer.parseInt(first), second);
      case "upstream" -> new Edit.Upstream(Integer.parseInt(first), Integer.parseInt(second));
      case "quorums" -> new Edit.QuorumSizes(Integer.parseInt(first), Integer.parseInt(second));
      case "set" -> new Edit.Setting(first, second);
      case "application-version" -> new Edit.ApplicationVersion(Integer.parseInt(value));
      case "format-version" -> new Edit.FormatVersion(Integer.parseInt(value));
      default ->
          throw new IllegalArgumentException(
              "the parameters are add, add-witness, promote, demote, remove, replace, move,"
                  + " upstream, quorums, set, application-version, format-version, expect and"
                  + " request");
    };
  }

  private static String format(final Edit edit) {
    if (edit instanceof Edit.Add add) {
      return parameter(add.isWitness() ? "add-witness" : "add", add.address(), add.upstream());
    } else if (edit instanceof Edit.Promote promote) {
      return parameter("promote", promote.id());
    } else if (edit instanceof Edit.Demote demote) {
      return parameter("demote", demote.id());
    } else if (edit instanceof Edit.Remove remove) {
      return parameter("remove", remove.id());
    } else if (edit instanceof Edit.Replace replace) {
      return parameter("replace", replace.id(), replace.address());
    } else if (edit instanceof Edit.Move move) {
      return parameter("move", move.id(), move.address());
    } else if (edit instanceof Edit.Upstream upstream) {
      return parameter("upstream", upstream.id(), upstream.upstream());
    } else if (edit instanceof Edit.QuorumSizes sizes) {
      return parameter("quorums", sizes.phase1(), sizes.phase2());
    } else if (edit instanceof Edit.Setting setting) {
      return parameter("set", setting.name(), setting.value());
    } else if (edit instanceof Edit.ApplicationVersion next) {
      return parameter("application-version", next.version());
    }
    return parameter("format-version", ((Edit.FormatVersion) edit).version());
  }

  private static String parameter(final String name, final Object... values) {
    final StringJoiner text = new StringJoiner(",", name + "=", "");
    for (final Object value : values) {
      // A colon needs no escape in a query, and addresses stay readable in the audit log.
      text.add(URLEncoder.encode(value.toString(), StandardCharsets.UTF_8).replace("%3A", ":"));
    }
    return text.toString();
  }
}
