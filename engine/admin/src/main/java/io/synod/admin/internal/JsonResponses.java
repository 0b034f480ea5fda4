package io.synod.admin.internal;

import com.google.gson.stream.JsonWriter;
import io.synod.server.internal.admin.AdminResponse;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.Locale;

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

  /** Spells a constant in lower case with hyphens. */
  public static String name(final Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
