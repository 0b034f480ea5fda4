package io.synod.cli;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonSyntaxException;
import io.synod.admin.internal.ChangeJson;
import io.synod.net.protocol.Endpoint;
import io.synod.net.socket.HostLookup;
import io.synod.net.tls.Identity;
import io.synod.net.tls.TlsContext;
import io.synod.net.tls.TlsRefusal;
import io.synod.net.tls.TlsRefusal.Alert;
import io.synod.server.internal.node.admin.AdminSource;
import io.synod.server.internal.replica.membership.ChangeRequest;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.ConnectException;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.channels.UnresolvedAddressException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;

/**
 * The client of the admin API that every command uses. {@link AdminOptions} creates it from the
 * command line. If a node refuses a request, the IOException has the node's reason as its message.
 * This class is thread-safe.
 *
 * <p>Without TLS, a token is sent only to an address that has shown that it serves the admin API
 * without TLS. A forgotten {@code --identity} or a mistyped port therefore does not disclose it.
 */
public final class AdminClient {
  /** A client without TLS and tokens, for clusters that a tool has started itself. */
  public static final AdminClient PLAIN = new AdminClient(null, null, null);

  private static final Duration TIMEOUT = Duration.ofSeconds(12);
  private static final Duration POST_TIMEOUT = Duration.ofSeconds(40);
  private static final Duration FULL_HASH_TIMEOUT = Duration.ofMinutes(16);
  private static final int OK = 200;
  private static final int ACCEPTED = 202;
  private static final int UNAVAILABLE = 503;

  /** A state hash in hexadecimal, and the last instance that was applied to that state. */
  public record Hash(long appliedThrough, String hash) {}

  private static final ThreadGroup THREADS = new ThreadGroup("synod-admin");

  /** Each HttpClient has a thread, so clients without TLS share one, which is created on demand. */
  private static final class Shared {
    static final HttpClient HTTP = start(builder(Duration.ofSeconds(1)).sslContext(unusedTls()));

    /** An HttpClient needs a context, and the default one would parse all public authorities. */
    private static SSLContext unusedTls() {
      try {
        final SSLContext context = SSLContext.getInstance("TLS");
        context.init(new KeyManager[0], new TrustManager[0], null);
        return context;
      } catch (final GeneralSecurityException e) {
        throw new IllegalStateException("this JVM does not support TLS", e);
      }
    }
  }

  private final HttpClient tls;
  private final Identity identity;
  private final String readToken;
  private final String adminToken;
  private final Set<Endpoint> plainApis = ConcurrentHashMap.newKeySet();

  /**
   * Creates a client.
   *
   * @param context null for plain HTTP.
   * @param readToken is sent with requests that only read the status; may be null.
   * @param adminToken is sent with all other requests; may be null.
   */
  public AdminClient(final TlsContext context, final String readToken, final String adminToken) {
    // The connect timeout includes the handshake, and the first one of a JVM is slow.
    tls =
        context == null
            ? null
            : start(builder(Duration.ofSeconds(4)).sslContext(context.sslContext()));
    identity = context == null ? null : context.own();
    this.readToken = readToken;
    this.adminToken = adminToken;
  }

  /** Returns the party that this client authenticates as, or null without TLS. */
  public Identity identity() {
    return identity;
  }

  /** Returns the identity in the certificate that a node presents now. This needs TLS. */
  public Identity identityOf(final Endpoint node) throws IOException, InterruptedException {
    final HttpRequest probe = request(node, "/health", null, TIMEOUT).timeout(TIMEOUT).build();
    final SSLSession session = send(node, probe).sslSession().orElseThrow();
    return Identity.of((X509Certificate) session.getPeerCertificates()[0]);
  }

  /** Returns the response of an operation that only reads, such as {@code /v1/status}. */
  public JsonObject get(final Endpoint node, final String path)
      throws IOException, InterruptedException {
    return get(node, path, TIMEOUT);
  }

  /** Returns the response of an operation that only reads, within a timeout. */
  public JsonObject get(final Endpoint node, final String path, final Duration timeout)
      throws IOException, InterruptedException {
    return call(node, request(node, path, readToken, timeout).timeout(timeout));
  }

  /** Asks a node for the hash of its whole state, during which it applies nothing. */
  public Hash fullStateHash(final Endpoint node) throws IOException, InterruptedException {
    final HttpRequest.Builder request =
        request(node, "/v1/state-hash?full=true", adminToken, TIMEOUT);
    final JsonObject answer = call(node, request.timeout(FULL_HASH_TIMEOUT));
    return new Hash(
        answer.get("appliedThrough").getAsLong(), answer.get("stateHash").getAsString());
  }

  /**
   * Makes a node take a snapshot and waits until it is on disk.
   *
   * @param err receives a progress line every few seconds.
   * @return the snapshot's instance.
   */
  public long takeSnapshot(final Endpoint node, final PrintWriter err)
      throws IOException, InterruptedException {
    final long startNs = System.nanoTime();
    while (true) {
      final JsonObject answer = call(node, post(node, "/v1/snapshot", new JsonObject()));
      if (answer.has("instance")) {
        return answer.get("instance").getAsLong();
      }
      final long waitedS = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs);
      err.println(node + " is taking a snapshot: " + waitedS + " s");
    }
  }

  /**
   * Asks the leader to transfer leadership, and waits for the transfer.
   *
   * @param transferee the id of the server that should lead, or {@link AdminSource#ANY}.
   * @return the new leader's id.
   */
  public int transferLeadership(final Endpoint leader, final int transferee)
      throws IOException, InterruptedException {
    final JsonObject body = new JsonObject();
    if (transferee != AdminSource.ANY) {
      body.addProperty("leader", transferee);
    }
    return call(leader, post(leader, "/v1/leader", body)).get("leader").getAsInt();
  }

  /** Requests a change, and returns the response, which has an error if it is a failure. */
  public JsonObject changeMembers(final Endpoint leader, final ChangeRequest change)
      throws IOException, InterruptedException {
    final HttpRequest request = post(leader, "/v1/members", ChangeJson.format(change)).build();
    return parse(leader, send(leader, request).body());
  }

  /**
   * Passes on a request as a proxy does, and returns the response whatever its status is. The node
   * then ignores this client's certificate.
   *
   * @param authorization the request's header of that name, or null.
   */
  public HttpResponse<String> forward(
      final Endpoint node,
      final String method,
      final String path,
      final String authorization,
      final byte[] body)
      throws IOException, InterruptedException {
    final HttpRequest.Builder request =
        request(node, path, null, TIMEOUT)
            .timeout(POST_TIMEOUT)
            .header("Via", "1.1 synod")
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
    if (authorization != null) {
      request.header("Authorization", authorization);
    }
    return send(node, request.build());
  }

  /** Returns a node's metrics in the text format of Prometheus. */
  public String metrics(final Endpoint node) throws IOException, InterruptedException {
    final HttpResponse<String> response =
        send(node, request(node, "/metrics", readToken, TIMEOUT).timeout(TIMEOUT).build());
    if (response.statusCode() != OK) {
      throw refusal(node, response, response.body());
    }
    return response.body();
  }

  /** A node has answered that it cannot serve the request at present. */
  public static final class UnavailableException extends IOException {
    private static final long serialVersionUID = 1L;

    private UnavailableException(final String message) {
      super(message);
    }
  }

  /** Returns true if a request has failed because nothing accepts connections at the address. */
  public static boolean isDown(final IOException error) {
    return error instanceof ConnectException && nameOrTlsFailure(error) == null;
  }

  /** Describes why a request to a node failed. */
  public static String describe(final IOException error) {
    final Throwable cause = nameOrTlsFailure(error);
    if (cause instanceof SSLException failure) {
      return describeTls(failure);
    }
    if (cause != null) {
      return "unknown host";
    }
    if (isDown(error)) {
      return "down";
    }
    return error.getMessage() == null ? error.getClass().getSimpleName() : error.getMessage();
  }

  /** Returns the failure of the name lookup or of TLS that has caused an error, or null. */
  private static Throwable nameOrTlsFailure(final IOException error) {
    for (Throwable cause = error; cause != null; cause = cause.getCause()) {
      if (cause instanceof UnresolvedAddressException
          || cause instanceof UnknownHostException
          || cause instanceof SSLException) {
        return cause;
      }
    }
    return null;
  }

  private static String describeTls(final SSLException failure) {
    final Optional<Alert> alert =
        TlsRefusal.alertOf(failure).filter(each -> each != Alert.NO_APPLICATION_PROTOCOL);
    if (alert.isPresent()) {
      return "it refuses this command's certificate: " + alert.get().explainCertificate();
    }
    final String reason = String.valueOf(failure.getMessage());
    return failure.getCause() instanceof CertificateException
        ? reason
        : "TLS failed ("
            + reason
            + "): is this the admin port of a node with tls.certificate.file?";
  }

  /**
   * Ends the clients of a process that is about to exit. The JVM would wait 300 ms for their
   * selector threads, which are blocked in native code. An HttpClient cannot be closed in Java 17.
   */
  static void endAll() {
    THREADS.interrupt();
  }

  /** A client's threads inherit their group, which tells them from an application's clients. */
  private static HttpClient start(final HttpClient.Builder builder) {
    return CompletableFuture.supplyAsync(builder::build, task -> new Thread(THREADS, task).start())
        .join();
  }

  private static HttpClient.Builder builder(final Duration connectTimeout) {
    return HttpClient.newBuilder()
        .version(HttpClient.Version.HTTP_1_1)
        .connectTimeout(connectTimeout);
  }

  private HttpClient http() {
    return tls == null ? Shared.HTTP : tls;
  }

  private HttpRequest.Builder request(
      final Endpoint node, final String path, final String token, final Duration checkTimeout)
      throws IOException, InterruptedException {
    if (token != null && tls == null && !plainApis.contains(node)) {
      checkPlainApi(node, checkTimeout);
    }
    final URI plain = HostLookup.httpUri(node, path);
    final HttpRequest.Builder request =
        HttpRequest.newBuilder(
            tls == null ? plain : URI.create("https:" + plain.getRawSchemeSpecificPart()));
    return token == null ? request : request.header("Authorization", "Bearer " + token);
  }

  /** The description needs no token, but a node refuses it if it requires TLS. */
  private void checkPlainApi(final Endpoint node, final Duration timeout)
      throws IOException, InterruptedException {
    final HttpResponse<String> response =
        send(node, request(node, "/v1/openapi.yaml", null, timeout).timeout(timeout).build());
    if (response.statusCode() != OK) {
      throw refusal(node, response, response.body());
    }
    if (!response.body().contains("title: Synod")) {
      throw new IOException(node + " is not a Synod node: it does not describe the admin API");
    }
    plainApis.add(node);
  }

  /** Applies the request's timeout to the whole response. HttpClient stops it at the headers. */
  private HttpResponse<String> send(final Endpoint node, final HttpRequest request)
      throws IOException, InterruptedException {
    final CompletableFuture<HttpResponse<String>> response =
        http().sendAsync(request, HttpResponse.BodyHandlers.ofString());
    try {
      return response.get(
          request.timeout().map(Duration::toNanos).orElse(Long.MAX_VALUE), TimeUnit.NANOSECONDS);
    } catch (final TimeoutException e) {
      plainApis.remove(node);
      throw new HttpTimeoutException("request timed out");
    } catch (final ExecutionException e) {
      // The node may come back with TLS.
      plainApis.remove(node);
      throw e.getCause() instanceof IOException cause ? cause : new IOException(e.getCause());
    } finally {
      response.cancel(true);
    }
  }

  private HttpRequest.Builder post(final Endpoint node, final String path, final JsonObject body)
      throws IOException, InterruptedException {
    return request(node, path, adminToken, TIMEOUT)
        .timeout(POST_TIMEOUT)
        .header("Content-Type", "application/json")
        .POST(HttpRequest.BodyPublishers.ofString(body.toString()));
  }

  private JsonObject call(final Endpoint node, final HttpRequest.Builder request)
      throws IOException, InterruptedException {
    final HttpResponse<String> response = send(node, request.build());
    if (response.statusCode() != OK && response.statusCode() != ACCEPTED) {
      throw refusal(node, response, response.body());
    }
    return parse(node, response.body());
  }

  private static IOException refusal(
      final Endpoint node, final HttpResponse<?> response, final String body) {
    try {
      final String error = parse(node, body).get("error").getAsString();
      return response.statusCode() == UNAVAILABLE
          ? new UnavailableException(error)
          : new IOException(error);
    } catch (final IOException | RuntimeException e) {
      return new IOException(
          node + " answers " + response.statusCode() + " to " + response.uri().getPath(), e);
    }
  }

  private static JsonObject parse(final Endpoint node, final String body) throws IOException {
    try {
      return JsonParser.parseString(body).getAsJsonObject();
    } catch (final JsonSyntaxException | IllegalStateException e) {
      throw new IOException(node + " is not a Synod node: its response is not a JSON object", e);
    }
  }
}
