package io.synod.admin.internal;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonPrimitive;
import com.google.gson.JsonSerializer;
import com.google.gson.stream.JsonWriter;
import io.synod.server.internal.config.Setting;
import io.synod.server.internal.node.admin.AdminResponse;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;

/**
 * Creates JSON responses with Gson's streaming writer, which builds no tree and so leaves little
 * garbage in the node's heap.
 */
public final class JsonResponses {
  /** Writes the fields of a JSON object. */
  @FunctionalInterface
  public interface Fields {
    void writeTo(JsonWriter json) throws IOException;
  }

  static final Gson GSON =
      new GsonBuilder()
          .disableHtmlEscaping()
          .registerTypeHierarchyAdapter(
              Enum.class,
              (JsonSerializer<Enum<?>>)
                  (constant, type, context) -> new JsonPrimitive(Setting.format(constant)))
          .create();

  /** Each of the few HTTP threads keeps its buffer, which saves growing one for each response. */
  private static final ThreadLocal<StringWriter> BUFFER =
      ThreadLocal.withInitial(StringWriter::new);

  private JsonResponses() {}

  /** Returns a response whose body is one JSON object. */
  public static AdminResponse response(final int status, final Fields fields) {
    final StringWriter text = BUFFER.get();
    text.getBuffer().setLength(0);
    try (JsonWriter json = new JsonWriter(text)) {
      fields.writeTo(json.beginObject());
      json.endObject();
    } catch (final IOException e) {
      throw new UncheckedIOException(e);
    }
    return AdminResponse.json(status, text.append('\n').toString());
  }

  /** Returns a response whose body is {@code {"error": reason}}. */
  public static AdminResponse error(final int status, final String reason) {
    return response(status, json -> json.name("error").value(reason));
  }

  /** Writes a field whose value is a record, a collection or a map. */
  static void put(final JsonWriter json, final String name, final Object value) throws IOException {
    GSON.toJson(value, Object.class, json.name(name));
  }
}
