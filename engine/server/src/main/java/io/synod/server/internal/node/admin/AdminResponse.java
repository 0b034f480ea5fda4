package io.synod.server.internal.node.admin;

import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * A complete HTTP response.
 *
 * @param headers the response headers, including {@code Content-Type}.
 * @param body the content, which may be empty.
 */
public record AdminResponse(int status, Map<String, String> headers, byte[] body) {
  private static final Map<String, String> JSON =
      Map.of("Content-Type", "application/json; charset=utf-8");

  public static AdminResponse json(final int status, final String json) {
    return new AdminResponse(status, JSON, json.getBytes(StandardCharsets.UTF_8));
  }
}
