package io.synod.server.internal.admin;

import java.util.ServiceLoader;

/**
 * Converts records to and from JSON for the pages that synod-server defines. The JSON library
 * belongs to synod-admin, which supplies the implementation.
 */
public interface JsonCodec {
  /**
   * Returns the implementation.
   *
   * @throws IllegalStateException if the module synod-admin is missing.
   */
  static JsonCodec get() {
    return ServiceLoader.load(JsonCodec.class, JsonCodec.class.getClassLoader())
        .findFirst()
        .orElseThrow(() -> new IllegalStateException("add the dependency io.synod:synod-admin"));
  }

  /** Returns a record or a map as one line of JSON, with a final line feed. */
  String write(Object value);

  /**
   * Reads a record. Unknown fields are ignored.
   *
   * @throws IllegalArgumentException if the text is malformed or a component is missing.
   */
  <T extends Record> T read(String json, Class<T> type);
}
