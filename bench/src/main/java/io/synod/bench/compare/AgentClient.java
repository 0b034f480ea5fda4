package io.synod.bench.compare;

import com.google.gson.JsonParseException;
import io.synod.cli.Json;
import io.synod.cli.UserException;
import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.PrivateFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.UUID;

/**
 * Calls the {@link AgentApi} of one agent on behalf of one trial. It uses {@link
 * HttpURLConnection}, which adds little code for the JIT compiler of the measuring JVM.
 * Thread-safe.
 */
final class AgentClient {
  private static final int CONNECT_TIMEOUT_MS = 10_000;

  /** The agent syncs its disk before it starts a node, and deletes gigabytes after a stop. */
  private static final int READ_TIMEOUT_MS = 60_000;

  private final Endpoint endpoint;
  private final String token;
  private final String trial = UUID.randomUUID().toString();

  AgentClient(final Endpoint endpoint, final String token) {
    this.endpoint = endpoint;
    this.token = token;
  }

  /** Reads the file that {@code --token} names, or throws a {@link UserException}. */
  static String readToken(final Path file) {
    try {
      return PrivateFile.token(file);
    } catch (final IllegalArgumentException e) {
      throw new UserException("--token: " + e.getMessage(), e);
    }
  }

  <T> T call(final String path, final Class<T> answerType) {
    return call(path, "", answerType);
  }

  /**
   * Sends a request and returns the answer.
   *
   * @throws UserException if the agent cannot be reached or refuses the request.
   */
  <T> T call(final String path, final Object request, final Class<T> answerType) {
    try {
      final HttpURLConnection connection = send(path, request);
      final int status = connection.getResponseCode();
      if (status == HttpURLConnection.HTTP_OK) {
        return read(connection.getInputStream(), answerType);
      }
      final String reason = read(connection.getErrorStream(), String.class);
      throw new UserException("the agent at " + endpoint + ": " + reason);
    } catch (final IOException | JsonParseException e) {
      throw new UserException(
          ("no agent answers at %s (%s): run synod bench agent on that host, and open its TCP"
                  + " port in the firewall")
              .formatted(endpoint, e.getMessage()),
          e);
    }
  }

  private HttpURLConnection send(final String path, final Object request) throws IOException {
    final HttpURLConnection connection =
        (HttpURLConnection)
            URI.create("http://" + endpoint + path).toURL().openConnection(Proxy.NO_PROXY);
    connection.setConnectTimeout(CONNECT_TIMEOUT_MS);
    connection.setReadTimeout(READ_TIMEOUT_MS);
    connection.setInstanceFollowRedirects(false);
    connection.setRequestProperty("Authorization", "Bearer " + token);
    connection.setRequestProperty("Content-Type", "application/json");
    connection.setRequestProperty(AgentApi.TRIAL_HEADER, trial);
    connection.setDoOutput(true);
    try (OutputStream body = connection.getOutputStream()) {
      body.write(Json.text(request).getBytes(StandardCharsets.UTF_8));
    }
    return connection;
  }

  private static <T> T read(final InputStream stream, final Class<T> type) throws IOException {
    if (stream == null) {
      throw new IOException("the response is empty");
    }
    try (stream) {
      return Json.parse(new String(stream.readAllBytes(), StandardCharsets.UTF_8), type);
    }
  }
}
