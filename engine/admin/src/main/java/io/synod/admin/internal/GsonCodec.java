package io.synod.admin.internal;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.Strictness;
import io.synod.server.internal.admin.JsonCodec;
import java.lang.reflect.RecordComponent;

/** Lets synod-server, which has no JSON library, read and write its records with Gson. */
public final class GsonCodec implements JsonCodec {
  static final Gson GSON =
      new GsonBuilder().disableHtmlEscaping().setStrictness(Strictness.STRICT).create();

  @Override
  public String write(final Object value) {
    return GSON.toJson(value) + "\n";
  }

  @Override
  public <T extends Record> T read(final String json, final Class<T> type) {
    try {
      final JsonObject object = GSON.fromJson(json, JsonObject.class);
      for (final RecordComponent component : type.getRecordComponents()) {
        final String name = component.getName();
        if (object == null || !object.has(name) || object.get(name).isJsonNull()) {
          throw new IllegalArgumentException("the field " + name + " is missing");
        }
      }
      return GSON.fromJson(object, type);
    } catch (final JsonParseException e) {
      throw new IllegalArgumentException("the text is not the expected JSON object", e);
    }
  }
}
