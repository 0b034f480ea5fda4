package io.synod.admin.internal;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.google.gson.stream.JsonReader;
import com.google.gson.stream.JsonToken;
import java.io.IOException;
import java.io.StringReader;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Reads the fields of a JSON object in a request. Every mistake throws a {@link
 * BadRequestException}. Unlike Gson's data binding, this class converts no value and ignores no
 * field, because a misspelt request must not take effect in part.
 */
final class JsonFields {
  private static final Pattern POSITION = Pattern.compile(" at line \\d+ column \\d+");

  private final JsonObject object;
  private final Set<String> known = new LinkedHashSet<>();

  private JsonFields(final JsonElement element, final String name) {
    if (!element.isJsonObject()) {
      throw new BadRequestException(name + " must be a JSON object");
    }
    object = element.getAsJsonObject();
  }

  /** Parses the body of a request. An empty body stands for an empty object. */
  static JsonFields parse(final String body) {
    try {
      return new JsonFields(body.isBlank() ? new JsonObject() : parseStrictly(body), "the body");
    } catch (final JsonParseException e) {
      final Matcher position = POSITION.matcher(String.valueOf(e.getMessage()));
      throw new BadRequestException(
          "the body is not valid JSON" + (position.find() ? position.group() : ""));
    }
  }

  boolean has(final String name) {
    known.add(name);
    return object.has(name);
  }

  String string(final String name) {
    return primitive(name, JsonPrimitive::isString, "a string").getAsString();
  }

  boolean flag(final String name) {
    return primitive(name, JsonPrimitive::isBoolean, "true or false").getAsBoolean();
  }

  long longValue(final String name) {
    try {
      return Long.parseLong(primitive(name, JsonPrimitive::isNumber, "an integer").getAsString());
    } catch (final NumberFormatException e) {
      throw new BadRequestException(name + " must be an integer of at most 64 bits");
    }
  }

  /** Returns an integer that is not negative. */
  int count(final String name) {
    final long value = longValue(name);
    if (value < 0 || value > Integer.MAX_VALUE) {
      throw new BadRequestException(name + " must be from 0 to " + Integer.MAX_VALUE);
    }
    return (int) value;
  }

  List<JsonFields> objects(final String name) {
    if (!has(name) || !object.get(name).isJsonArray()) {
      throw new BadRequestException("the field " + name + " must be an array");
    }
    return object.getAsJsonArray(name).asList().stream()
        .map(element -> new JsonFields(element, "each element of " + name))
        .toList();
  }

  /** Throws if the object has a field that no method of this reader was asked for. */
  void rejectOthers() {
    for (final String name : object.keySet()) {
      if (!known.contains(name)) {
        throw new BadRequestException(
            "the field " + name + " is unknown; the fields here are " + known);
      }
    }
  }

  /** Returns the object as one line of JSON. */
  @Override
  public String toString() {
    return object.toString();
  }

  private JsonPrimitive primitive(
      final String name, final Predicate<JsonPrimitive> hasType, final String type) {
    if (has(name) && object.get(name) instanceof JsonPrimitive value && hasType.test(value)) {
      return value;
    }
    throw new BadRequestException("the field " + name + " must be " + type);
  }

  /** {@code Gson.fromJson} is always lenient before 2.11, and Spring Boot 3.3 selects 2.10. */
  private static JsonElement parseStrictly(final String text) {
    final JsonReader reader = new JsonReader(new StringReader(text));
    try {
      reader.setStrictness(Strictness.STRICT);
    } catch (final LinkageError ignored) {
      // An older reader is already as strict as it can be.
    }
    try {
      final JsonElement element = JsonResponses.GSON.getAdapter(JsonElement.class).read(reader);
      return reader.peek() == JsonToken.END_DOCUMENT ? element : null;
    } catch (final IOException e) {
      throw new JsonParseException(e);
    }
  }
}
