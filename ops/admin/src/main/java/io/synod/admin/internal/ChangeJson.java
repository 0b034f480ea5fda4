package io.synod.admin.internal;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.synod.server.internal.replica.membership.ChangeRequest;
import io.synod.server.internal.replica.membership.Edit;
import java.util.List;
import java.util.function.Function;

/**
 * Converts a {@link ChangeRequest} to and from the body of {@code POST /v1/members}, such as {@code
 * {"edits":[{"op":"promote","id":4}]}}. Besides {@code op}, an edit has the components of its
 * {@link Edit} record as fields.
 */
public final class ChangeJson {
  private record Operation(
      String name, Class<? extends Edit> type, Function<JsonFields, Edit> reader) {}

  private static final List<Operation> OPERATIONS =
      List.of(
          new Operation("add", Edit.Add.class, ChangeJson::add),
          new Operation("promote", Edit.Promote.class, json -> new Edit.Promote(json.count("id"))),
          new Operation("demote", Edit.Demote.class, json -> new Edit.Demote(json.count("id"))),
          new Operation("remove", Edit.Remove.class, json -> new Edit.Remove(json.count("id"))),
          new Operation(
              "replace",
              Edit.Replace.class,
              json ->
                  new Edit.Replace(
                      json.count("id"), json.has("address") ? json.string("address") : "")),
          new Operation(
              "move",
              Edit.Move.class,
              json -> new Edit.Move(json.count("id"), json.string("address"))),
          new Operation(
              "quorums",
              Edit.QuorumSizes.class,
              json -> new Edit.QuorumSizes(json.count("phase1"), json.count("phase2"))),
          new Operation(
              "set",
              Edit.Setting.class,
              json -> new Edit.Setting(json.string("name"), json.string("value"))),
          new Operation(
              "revoke",
              Edit.Revoke.class,
              json ->
                  new Edit.Revoke(
                      json.string("certificate"), json.has("undo") && json.flag("undo"))),
          new Operation(
              "application-version",
              Edit.ApplicationVersion.class,
              json -> new Edit.ApplicationVersion(json.count("version"))),
          new Operation(
              "format-version",
              Edit.FormatVersion.class,
              json -> new Edit.FormatVersion(json.count("version"))));

  private ChangeJson() {}

  /** Returns the body of a request, without its timeout. */
  public static JsonObject format(final ChangeRequest request) {
    final JsonArray edits = new JsonArray();
    for (final Edit edit : request.edits()) {
      final JsonObject json = new JsonObject();
      OPERATIONS.stream()
          .filter(operation -> operation.type().isInstance(edit))
          .forEach(operation -> json.addProperty("op", operation.name()));
      json.asMap().putAll(JsonResponses.GSON.toJsonTree(edit).getAsJsonObject().asMap());
      edits.add(json);
    }
    final JsonObject body = new JsonObject();
    body.add("edits", edits);
    body.addProperty("expect", request.expectedNumber());
    body.addProperty("request", request.id());
    return body;
  }

  /** Reads a request. The leader checks later whether the edits make sense. */
  static ChangeRequest parse(final JsonFields body) {
    final ChangeRequest request =
        new ChangeRequest(
            body.has("request") ? body.longValue("request") : 0,
            body.has("expect") ? body.count("expect") : 0,
            0,
            body.objects("edits").stream().map(ChangeJson::edit).toList());
    body.rejectOthers();
    return request;
  }

  private static Edit edit(final JsonFields json) {
    final String name = json.string("op");
    for (final Operation operation : OPERATIONS) {
      if (operation.name().equals(name)) {
        final Edit edit = operation.reader().apply(json);
        json.rejectOthers();
        return edit;
      }
    }
    throw new BadRequestException(
        "op must be one of " + OPERATIONS.stream().map(Operation::name).toList());
  }

  private static Edit add(final JsonFields json) {
    return new Edit.Add(json.string("address"), json.has("isWitness") && json.flag("isWitness"));
  }
}
