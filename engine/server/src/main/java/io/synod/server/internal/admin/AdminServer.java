package io.synod.server.internal.admin;

import static org.eclipse.jetty.http.HttpStatus.ACCEPTED_202;
import static org.eclipse.jetty.http.HttpStatus.BAD_REQUEST_400;
import static org.eclipse.jetty.http.HttpStatus.METHOD_NOT_ALLOWED_405;
import static org.eclipse.jetty.http.HttpStatus.NOT_FOUND_404;
import static org.eclipse.jetty.http.HttpStatus.OK_200;
import static org.eclipse.jetty.http.HttpStatus.SERVICE_UNAVAILABLE_503;
import static org.eclipse.jetty.http.HttpStatus.UNAUTHORIZED_401;

import io.synod.server.common.Membership;
import io.synod.server.common.MembershipChangeException;
import io.synod.server.internal.group.ChangeRequest;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.agrona.CloseHelper;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.component.LifeCycle;
import org.eclipse.jetty.util.thread.QueuedThreadPool;
import org.eclipse.jetty.util.thread.ScheduledExecutorScheduler;

/**
 * A node's HTTP server.
 *
 * <p>Anybody may call {@code GET /status}, {@code GET /members} and {@code GET /latency}. The
 * following operations are subject to {@link AdminAccess}:
 *
 * <ul>
 *   <li>{@code GET /state-hash} hashes the state on the node's thread.
 *   <li>{@code POST /snapshot} takes a snapshot. It answers 202 if the snapshot is still being
 *       written, and the caller should then repeat the request.
 *   <li>{@code GET /snapshot/INSTANCE} downloads a snapshot.
 *   <li>{@code POST /leader} and {@code POST /leader/ID} transfer leadership.
 *   <li>{@code POST /members} changes the configuration.
 * </ul>
 *
 * <p>Except during an authorised {@link Upload}, no thread waits for a caller or for the node, so
 * slow callers cannot starve others.
 */
public final class AdminServer implements AutoCloseable {
  private static final int MAX_THREADS = 6;
  private static final int ACCEPT_BACKLOG = 128;
  private static final int SEND_BUFFER_BYTES = 256 * 1024;
  private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(40);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);
  private static final Duration HASH_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration SNAPSHOT_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration MEMBERS_TIMEOUT = Duration.ofSeconds(35);
  private static final Pattern LATENCY_QUERY = Pattern.compile("after=[0-9]{1,18}");
  private static final Pattern ADMIN_OPERATION =
      Pattern.compile(
          "GET /state-hash|POST /snapshot|GET /snapshot/[0-9]{1,18}|POST /leader(/[0-9]{1,5})?"
              + "|POST /members");
  private static final AdminResponse NO_ANSWER =
      AdminResponse.error(SERVICE_UNAVAILABLE_503, "the node did not answer in time");
  private static final String OPERATIONS =
      "the operations are GET /status, /members, /configuration, /promotion, /latency, /state-hash and"
          + " /snapshot/INSTANCE, and POST /members, /promotion, /snapshot, /leader and /leader/ID";

  /** An admin operation that takes a POST request with a long body. */
  public interface Upload {
    /**
     * Reads the body and performs the operation. This blocks one of the server's threads.
     *
     * @param query the query string, or null if there is none.
     */
    AdminResponse receive(String query, InputStream body);

    /** Called after the answer was sent, or could not be sent. */
    void onAnswered();
  }

  private final Map<String, Function<String, AdminResponse>> pages = new ConcurrentHashMap<>();
  private final Map<String, Upload> uploads = new ConcurrentHashMap<>();
  private final ConnectionBudget budget = new ConnectionBudget();
  private final AdminSource source;
  private final AdminAccess access;
  private final Server server;
  private final ServerConnector connector;
  private CompletableFuture<Long> snapshot;

  /**
   * Starts a server.
   *
   * @param host the local address to listen on.
   * @param port the TCP port, or 0 to let the operating system choose one.
   * @param source the node that is served.
   * @param access decides who may call admin operations.
   * @throws IllegalStateException if the port is in use or the address is not local.
   */
  public AdminServer(
      final String host, final int port, final AdminSource source, final AdminAccess access) {
    this.source = source;
    this.access = access;
    add("/status", query -> AdminResponse.json(OK_200, StatusJson.of(source)));
    add("/latency", this::latency);
    server = newServer("synod-http-" + port);
    connector = newConnector(host, port);
    server.addConnector(connector);
    server.setHandler(
        new Handler.Abstract() {
          @Override
          public boolean handle(final Request request, final Response response, final Callback done)
              throws IOException {
            new Exchange(request, response, done).serve();
            return true;
          }
        });
    try {
      server.start();
    } catch (final Exception e) {
      close();
      throw new IllegalStateException(
          "the admin API cannot listen on TCP "
              + host
              + ":"
              + port
              + ": "
              + (e.getCause() == null ? e : e.getCause()).getMessage()
              + "; choose another http.port, or set http.port=off",
          e);
    }
  }

  /**
   * Adds a page that anybody may fetch with GET.
   *
   * @param path the path of the page, such as {@code /feed}.
   * @param page maps the query string, or null if there is none, to the response. It is called by
   *     several threads at once.
   */
  public void add(final String path, final Function<String, AdminResponse> page) {
    pages.put(path, page);
  }

  /** Adds an operation that is subject to {@link AdminAccess}. */
  public void addUpload(final String path, final Upload upload) {
    uploads.put(path, upload);
  }

  /** Returns the TCP port that the server listens on. */
  public int port() {
    return connector.getLocalPort();
  }

  @Override
  public void close() {
    // Jetty cannot wait for its threads if the interrupt flag is set.
    final boolean wasInterrupted = Thread.interrupted();
    // Jetty 12.1 can wait forever if it cancels a response whose write fails at the same time.
    // Stopping the thread pool interrupts that wait. A normal stop cancels this task.
    server.getScheduler().schedule(() -> LifeCycle.stop(server.getThreadPool()), STOP_TIMEOUT);
    CloseHelper.quietClose(server::stop);
    if (wasInterrupted) {
      Thread.currentThread().interrupt();
    }
  }

  private static Server newServer(final String name) {
    final QueuedThreadPool threads = new QueuedThreadPool(MAX_THREADS, 2);
    threads.setName(name);
    threads.setDaemon(true);
    threads.setReservedThreads(0);
    threads.setStopTimeout(STOP_TIMEOUT.toMillis());
    return new Server(threads, new ScheduledExecutorScheduler(name + "-timer", true), null);
  }

  private ServerConnector newConnector(final String host, final int port) {
    final HttpConfiguration http = new HttpConfiguration();
    http.setSendServerVersion(false);
    http.setSendDateHeader(false);
    // The selector thread also accepts, so connections cannot be opened faster than evicted.
    final ServerConnector created =
        new ServerConnector(server, 0, 1, new HttpConnectionFactory(http));
    created.setHost(host);
    created.setPort(port);
    created.setAcceptQueueSize(ACCEPT_BACKLOG);
    created.setAcceptedSendBufferSize(SEND_BUFFER_BYTES);
    created.setIdleTimeout(IDLE_TIMEOUT.toMillis());
    created.addEventListener(budget);
    return created;
  }

  private AdminResponse latency(final String query) {
    if (query != null && !LATENCY_QUERY.matcher(query).matches()) {
      return AdminResponse.error(
          BAD_REQUEST_400, "the only parameter of /latency is after=N, where N is an event number");
    }
    final long after = query == null ? 0 : Long.parseLong(query.substring(query.indexOf('=') + 1));
    return AdminResponse.json(
        OK_200, source.latency(after).toJson(source.settings().get("node.id")));
  }

  /** Returns the snapshot in progress, or starts one. A large state can take minutes to write. */
  private synchronized CompletableFuture<Long> snapshot() {
    if (snapshot == null || snapshot.isDone()) {
      snapshot = source.takeSnapshot();
    }
    return snapshot;
  }

  /** One request and its response. */
  private final class Exchange {
    private final Request request;
    private final Response response;
    private final Callback done;
    private final Connection connection;

    Exchange(final Request request, final Response response, final Callback done) {
      this.request = request;
      this.response = response;
      this.done = done;
      connection = request.getConnectionMetaData().getConnection();
    }

    void serve() throws IOException {
      final String path = request.getHttpURI().getPath();
      final Function<String, AdminResponse> page = path == null ? null : pages.get(path);
      final boolean isGet = request.getMethod().equals("GET");
      if (isGet && page != null) {
        send(page.apply(request.getHttpURI().getQuery()));
      } else if (isGet && "/members".equals(path)) {
        listMembers(request.getHttpURI().getQuery());
      } else if (request.getMethod().equals("POST") && path != null && uploads.containsKey(path)) {
        serveUpload(uploads.get(path));
      } else if (!ADMIN_OPERATION.matcher(request.getMethod() + " " + path).matches()) {
        send(AdminResponse.error(isGet ? NOT_FOUND_404 : METHOD_NOT_ALLOWED_405, OPERATIONS));
      } else {
        final AdminResponse refusal = access.check(request);
        if (refusal == null) {
          budget.release(connection);
          serveAdmin(path);
        } else {
          send(refusal);
        }
      }
    }

    private void serveUpload(final Upload upload) {
      final AdminResponse refusal = access.check(request);
      if (refusal != null) {
        send(refusal);
        return;
      }
      budget.release(connection);
      // The connection is idle while the operation works on a long body that has arrived.
      request.addIdleTimeoutListener(timeout -> false);
      Request.addCompletionListener(request, failure -> upload.onAnswered());
      send(upload.receive(request.getHttpURI().getQuery(), Request.asInputStream(request)));
    }

    private void serveAdmin(final String path) throws IOException {
      final String argument = path.substring(path.lastIndexOf('/') + 1);
      if (path.equals("/state-hash")) {
        sendLater(source.stateHash().thenApply(StatusJson::of), HASH_TIMEOUT, NO_ANSWER);
      } else if (path.equals("/snapshot")) {
        sendLater(
            snapshot().thenApply(instance -> "{\"instance\":" + instance + "}\n"),
            SNAPSHOT_TIMEOUT,
            AdminResponse.json(ACCEPTED_202, "{}\n"));
      } else if (path.equals("/members")) {
        changeMembers(request.getHttpURI().getQuery());
      } else if (path.startsWith("/snapshot/")) {
        sendSnapshot(Long.parseLong(argument));
      } else {
        final int target = path.equals("/leader") ? AdminSource.ANY : Integer.parseInt(argument);
        sendLater(
            source.transferLeadership(target).thenApply(leader -> "{\"leader\":" + leader + "}\n"),
            TRANSFER_TIMEOUT,
            NO_ANSWER);
      }
    }

    private void listMembers(final String query) {
      if (query == null) {
        sendLater(
            source.membership().thenApplyAsync(this::json, server.getThreadPool()),
            MEMBERS_TIMEOUT,
            NO_ANSWER);
      } else if (query.equals("probe=false")) {
        send(AdminResponse.json(OK_200, json(source.knownMembership())));
      } else {
        send(
            AdminResponse.error(
                BAD_REQUEST_400,
                "the only parameter of GET /members is probe=false; use POST for a change"));
      }
    }

    private void changeMembers(final String query) {
      final ChangeRequest change;
      try {
        change = ChangeQuery.parse(query);
      } catch (final IllegalArgumentException e) {
        send(AdminResponse.error(BAD_REQUEST_400, e.getMessage()));
        return;
      }
      sendLater(
          source.changeMembership(change).thenApplyAsync(this::json, server.getThreadPool()),
          MEMBERS_TIMEOUT,
          error ->
              MembersJson.failure(
                  source,
                  error instanceof MembershipChangeException failure
                      ? failure
                      : new MembershipChangeException(
                          MembershipChangeException.Reason.OUTCOME_UNKNOWN,
                          AdminSource.ANY,
                          "the node did not answer, so the outcome is unknown: repeat the same request")));
    }

    private String json(final Membership membership) {
      return MembersJson.of(source, membership);
    }

    private void sendLater(
        final CompletableFuture<String> json,
        final Duration timeout,
        final AdminResponse onTimeout) {
      sendLater(
          json,
          timeout,
          error ->
              error instanceof TimeoutException
                  ? onTimeout
                  : AdminResponse.error(
                      SERVICE_UNAVAILABLE_503, String.valueOf(error.getMessage())));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // Jetty reports the outcome to the callback.
    private void sendLater(
        final CompletableFuture<String> json,
        final Duration timeout,
        final Function<Throwable, AdminResponse> onError) {
      json.orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS)
          .whenCompleteAsync(
              (body, error) -> {
                if (error == null) {
                  send(AdminResponse.json(OK_200, body));
                } else {
                  send(
                      onError.apply(
                          error instanceof CompletionException ? error.getCause() : error));
                }
              },
              server.getThreadPool());
    }

    private void sendSnapshot(final long instance) throws IOException {
      final Path file = source.snapshotFile(instance);
      try {
        response.getHeaders().put(HttpHeader.CONTENT_LENGTH, Files.size(file));
      } catch (final NoSuchFileException e) {
        send(AdminResponse.error(NOT_FOUND_404, "there is no snapshot of instance " + instance));
        return;
      }
      response.getHeaders().put(HttpHeader.CONTENT_TYPE, "application/octet-stream");
      Content.copy(Content.Source.from(file), response, done);
    }

    private void send(final AdminResponse answer) {
      response.setStatus(answer.status());
      answer.headers().forEach(response.getHeaders()::put);
      if (answer.status() == UNAUTHORIZED_401) {
        response.getHeaders().put(HttpHeader.WWW_AUTHENTICATE, "Bearer");
      }
      budget.charge(connection, answer.body().length);
      response.write(
          true,
          ByteBuffer.wrap(answer.body()),
          Callback.from(() -> budget.charge(connection, 0), done));
    }
  }
}
