package io.synod.client;

import io.synod.client.internal.ClientDirectory;
import io.synod.client.internal.ClientJvmFlags;
import io.synod.client.internal.NetworkConnector;
import io.synod.client.internal.core.ClientConfig;
import io.synod.client.internal.core.ClientListeners;
import io.synod.client.internal.core.SessionToken;
import io.synod.codec.frame.ClientFrame;
import io.synod.codec.frame.CommandEntry;
import io.synod.net.protocol.ByteStream;
import io.synod.net.protocol.ClientName;
import io.synod.net.protocol.Endpoint;
import io.synod.net.socket.SocketStream;
import io.synod.net.tls.Identity;
import io.synod.net.tls.TlsContext;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.agrona.BitUtil;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;

/**
 * The settings of a {@link SynodClient}, {@link AsyncClient} or {@link FeedSubscriber}. {@link
 * #load} reads them from a client's directory. Otherwise only {@link #clusterId} and {@link
 * #ingressEndpoints} are required. The settings are validated and copied when a client is created.
 * Each setter returns this context. This class is not thread-safe.
 */
public final class ClientContext {
  /** The upper limit of {@link #maxCommandLength}, in bytes. */
  public static final int MAX_COMMAND_LENGTH = ClientFrame.MAX_PAYLOAD_LENGTH;

  private static final int MAX_IN_FLIGHT_COMMANDS = 1 << 20;
  private static final int IDLE_SPINS = 10;
  private static final int IDLE_YIELDS = 20;
  private static final long MIN_PARK_NS = TimeUnit.MICROSECONDS.toNanos(1);
  private static final long MAX_PARK_NS = TimeUnit.MILLISECONDS.toNanos(1);

  private long clusterId;
  private List<String> ingressEndpoints = List.of();

  private IdleStrategy idleStrategy;

  private int maxCommandLength = 64 * 1024;
  private int maxInFlightCommands = 1024;
  private int maxInFlightBytes = 4 << 20;
  private long keepAliveIntervalMs = 100;
  private long idleKeepAliveIntervalMs = 1000;
  private long leaderTimeoutMs = 400;
  private long queryTimeoutMs = 10_000;
  private String name = "";

  private List<Path> tlsFiles = List.of();
  private TlsContext tls;
  private String resumeToken = "";
  private long resumeFrom;
  private boolean readOnly;
  private boolean relay = true;
  private ReplyListener replyListener = (sequence, instance, buffer, offset, length) -> {};
  private QueryListener queryListener = (number, instance, buffer, offset, length) -> {};
  private PushListener pushListener;
  private ConnectionListener connectionListener = ConnectionListener.NONE;
  private Consumer<SessionEndedException> onRenewal;

  /**
   * Creates a context with the default settings.
   *
   * @throws IllegalStateException if the JVM lacks a flag that clients need; the message names it.
   */
  public ClientContext() {
    ClientJvmFlags.check();
  }

  /**
   * Creates a context from a client's directory, which {@code synod init} or {@code synod cert
   * issue} has written. This sets the cluster's id, its endpoints and the TLS files.
   *
   * @throws IllegalArgumentException if the directory's {@code cluster.properties} cannot be read
   *     or lacks a setting.
   */
  public static ClientContext load(final Path directory) {
    final ClientDirectory settings = ClientDirectory.read(directory);
    final ClientContext context = new ClientContext().clusterId(settings.clusterId());
    context.ingressEndpoints = settings.endpoints();
    context.tlsFiles = settings.tlsFiles();
    return context;
  }

  /** Sets the id of the cluster, which must equal the nodes' {@code cluster.id}. */
  public ClientContext clusterId(final long id) {
    clusterId = id;
    return this;
  }

  /** Returns the id of the cluster. */
  public long clusterId() {
    return clusterId;
  }

  /** Returns the nodes' addresses as an immutable list of {@code host:port}. */
  public List<String> endpoints() {
    return ingressEndpoints;
  }

  /**
   * Sets the nodes' addresses, as {@code host:port} with the ports in their {@code members}
   * setting, or the address of a load balancer. Write an IPv6 address in brackets. One running node
   * is enough to find all members, but the client cannot start while all listed nodes are down.
   *
   * @param endpoints each is one address, or several that are separated by commas.
   */
  public ClientContext ingressEndpoints(final String... endpoints) {
    ingressEndpoints =
        Arrays.stream(endpoints)
            .flatMap(list -> Arrays.stream(list.split(",", -1)))
            .map(String::strip)
            .toList();
    return this;
  }

  /**
   * Sets how the thread of an {@link AsyncClient} idles. The default backs off to 1 ms and costs
   * almost no CPU time. A yielding or spinning strategy lowers latency. Do not share an instance
   * between clients.
   */
  public ClientContext idleStrategy(final IdleStrategy strategy) {
    idleStrategy = strategy;
    return this;
  }

  /**
   * Sets the maximum length of a command or query in bytes, from 1 to {@link #MAX_COMMAND_LENGTH}.
   * The default is 64 KiB. The cluster's {@code max.command.length} applies as well.
   */
  public ClientContext maxCommandLength(final int bytes) {
    maxCommandLength = bytes;
    return this;
  }

  /**
   * Sets the maximum number of in-flight commands, which have been offered and have no reply yet.
   * It must be a power of two up to 2^20. The default is 1024. The cluster allows at most 65,536.
   */
  public ClientContext maxInFlightCommands(final int commands) {
    maxInFlightCommands = commands;
    return this;
  }

  /** Returns the maximum number of in-flight commands. */
  public int maxInFlightCommands() {
    return maxInFlightCommands;
  }

  /**
   * Sets the size in bytes of the off-heap buffer for in-flight commands. It must be a multiple of
   * 8 and hold two commands of {@link #maxCommandLength}, with 8 bytes of overhead each. The
   * default is 4 MiB. The first query allocates a second buffer of this size.
   */
  public ClientContext maxInFlightBytes(final int bytes) {
    maxInFlightBytes = bytes;
    return this;
  }

  /**
   * Sets after how many milliseconds of silence the client sends a keep-alive, if it waits for a
   * reply or has a push listener. It must be at least 1, and the default is 100.
   */
  public ClientContext keepAliveIntervalMs(final long milliseconds) {
    keepAliveIntervalMs = milliseconds;
    return this;
  }

  /** Returns the interval between keep-alives, in milliseconds. */
  public long keepAliveIntervalMs() {
    return keepAliveIntervalMs;
  }

  /**
   * Sets the interval in milliseconds between the keep-alives of a client that waits for nothing.
   * The default is 1000, and the client uses at most a quarter of the cluster's {@code
   * session.timeout.ms}. With 0, it uses {@link #keepAliveIntervalMs(long)}.
   */
  public ClientContext idleKeepAliveIntervalMs(final long milliseconds) {
    idleKeepAliveIntervalMs = milliseconds;
    return this;
  }

  /** Returns the interval between the keep-alives of an idle client, in milliseconds. */
  public long idleKeepAliveIntervalMs() {
    return idleKeepAliveIntervalMs;
  }

  /**
   * Sets how many milliseconds the leader may be silent before the client reports a disconnection
   * and reconnects. It must be at least twice {@link #keepAliveIntervalMs(long)}. The default is
   * 400. A leader that cannot take more commands may need 100 ms to answer a keep-alive, so the
   * timeout should exceed that interval by more than 100 ms and a round trip.
   */
  public ClientContext leaderTimeoutMs(final long milliseconds) {
    leaderTimeoutMs = milliseconds;
    return this;
  }

  /** Returns how long the leader may be silent, in milliseconds. */
  public long leaderTimeoutMs() {
    return leaderTimeoutMs;
  }

  /**
   * Sets how many milliseconds after {@link SynodClient#offerQuery} a query without a result
   * {@linkplain QueryListener#onTimeout times out}, whether or not the client is connected. It must
   * be at least 1, and the default is 10,000. Methods that take a timeout use that instead.
   */
  public ClientContext queryTimeoutMs(final long milliseconds) {
    queryTimeoutMs = milliseconds;
    return this;
  }

  /**
   * Sets the client's principal in a cluster without TLS, which believes any name. The default is
   * empty. With TLS, the certificate names the principal, and any other name is refused.
   *
   * @param value up to 64 ASCII letters, digits and characters of {@code ._@-}, starting with a
   *     letter or a digit.
   */
  public ClientContext name(final String value) {
    name = Objects.requireNonNull(value, "name");
    return this;
  }

  /**
   * Turns on mutual TLS with a directory that {@code synod init} or {@code synod cert issue} has
   * written. It holds {@code tls.crt}, {@code tls.key} and {@code ca.crt}.
   */
  public ClientContext tls(final Path directory) {
    return tls(
        directory.resolve(TlsContext.CERTIFICATE_FILE),
        directory.resolve(TlsContext.KEY_FILE),
        directory.resolve(TlsContext.AUTHORITIES_FILE));
  }

  /**
   * Turns on mutual TLS, which a cluster with TLS requires. The name in the certificate is the
   * client's principal. New connections use renewed files without a restart.
   *
   * @param certificate the PEM file with the client's certificate, followed by those of
   *     intermediate authorities.
   * @param key the PEM file with the private key. Only its owner may have access to it.
   * @param authorities the PEM file with the authorities that issue the nodes' certificates.
   */
  public ClientContext tls(final Path certificate, final Path key, final Path authorities) {
    tlsFiles = List.of(certificate, key, authorities);
    return this;
  }

  /**
   * Resumes the session of an earlier client, for example after a restart, instead of opening a new
   * one. The session must not have ended, and the client must be the same principal. If the earlier
   * client is still running, it fails with {@link SessionEndedException}.
   *
   * <p>By default, the client continues after the last applied command. Commands of the earlier
   * client that had not been applied by then never will be. See {@link #resumeFrom} to replay them.
   *
   * @param token the result of {@link SynodClient#sessionToken} or {@link SynodClient#detach}, or
   *     of their equivalents in {@link AsyncClient}. The default, an empty string, opens a new
   *     session.
   */
  public ClientContext resume(final String token) {
    resumeToken = Objects.requireNonNull(token, "token").strip();
    return this;
  }

  /**
   * Declares that the application will offer its saved commands again, unchanged and in the same
   * order, starting at the given sequence. Commands that were already applied get their original
   * reply, and the others are applied now. This option requires {@link #resume}.
   *
   * <p>Pass the first sequence for which the earlier client received no reply. The cluster may have
   * discarded the replies before it. If it has, or if the sequence would leave a gap after the last
   * applied command, the session ends.
   *
   * <p>If a replayed command is not accepted, offer it again before any other, which would get its
   * sequence and its reply. If one cannot be sent in time, {@link SynodClient#call} throws {@link
   * OutcomeUnknownException}, and an {@link AsyncClient} fails it in the same way and stops. If one
   * exceeds the maximum length, it and all later commands fail with {@link IllegalStateException}.
   *
   * @param sequence the sequence of the first replayed command. The default, 0, replays nothing.
   */
  public ClientContext resumeFrom(final long sequence) {
    resumeFrom = sequence;
    return this;
  }

  /**
   * Lets an {@link AsyncClient} open a new session after its session has expired or the state
   * machine has closed it. By default the client stops. Other clients ignore this setting.
   *
   * <p>A command that was sent and has no reply fails with {@link OutcomeUnknownException}, and is
   * never sent again. If there is such a command, the unsent ones fail with {@link
   * NotSentException}. Otherwise they are sent in the new session, which has its own token and
   * starts at sequence 1. A later command goes to the new session even if its sender has not seen
   * those failures yet. Pushes to the old session are lost.
   *
   * <p>The client still stops if another client has resumed the session, if the session has lost
   * commands that were answered, if a node refuses a request as too long, or if the session ends
   * before it has been resumed and its commands replayed. It cannot tell an expired session from
   * one that an unsafe recovery or a new bootstrap has lost, so it renews both.
   *
   * @param callback runs on the client's thread after those failures, and before the new session is
   *     opened. It must not block. It may close the client.
   */
  public ClientContext renewSession(final Consumer<SessionEndedException> callback) {
    onRenewal = Objects.requireNonNull(callback, "callback");
    return this;
  }

  /**
   * Sets whether the client sends only queries. A read-only client has no session, and stays with
   * the first of the {@link #ingressEndpoints} that responds, which may be a follower or observer.
   * If that node fails, the client moves to any other member that has a state machine.
   */
  public ClientContext readOnly(final boolean value) {
    readOnly = value;
    return this;
  }

  /**
   * Sets whether the client asks a follower to forward its connection if it cannot reach the leader
   * for {@link #leaderTimeoutMs}. The default is true. With false, the client stays disconnected,
   * and its session expires unless the leader becomes reachable in time.
   */
  public ClientContext relay(final boolean value) {
    relay = value;
    return this;
  }

  /** Sets the listener for replies to commands. By default, replies are discarded. */
  public ClientContext replyListener(final ReplyListener listener) {
    replyListener = Objects.requireNonNull(listener, "listener");
    return this;
  }

  /** Sets the listener for query results. By default, results are discarded. */
  public ClientContext queryListener(final QueryListener listener) {
    queryListener = Objects.requireNonNull(listener, "listener");
    return this;
  }

  /**
   * Sets the listener for messages that the state machine pushes to this session, such as trades.
   * With the default, null, the cluster does not send them.
   */
  public ClientContext pushListener(final PushListener listener) {
    pushListener = listener;
    return this;
  }

  /** Sets the listener for changes of the connection, back pressure and the end of the session. */
  public ClientContext connectionListener(final ConnectionListener listener) {
    connectionListener = Objects.requireNonNull(listener, "listener");
    return this;
  }

  /**
   * Validates the settings without creating a client.
   *
   * @throws IllegalArgumentException if settings are invalid; the message lists all of them.
   */
  public ClientContext conclude() {
    validate();
    return this;
  }

  /** Returns one line with the settings that affect performance. It contains no secrets. */
  @Override
  public String toString() {
    return "ingressEndpoints="
        + ingressEndpoints
        + " maxCommandLength="
        + maxCommandLength
        + " maxInFlightCommands="
        + maxInFlightCommands
        + " maxInFlightBytes="
        + maxInFlightBytes
        + " keepAliveIntervalMs="
        + keepAliveIntervalMs
        + " idleKeepAliveIntervalMs="
        + idleKeepAliveIntervalMs
        + " leaderTimeoutMs="
        + leaderTimeoutMs;
  }

  /** Validates all settings, loads the certificate, and returns the settings of the protocol. */
  ClientConfig validate() {
    return validate(false);
  }

  /** An operator's certificate can read the feed, but it cannot open a session. */
  ClientConfig validate(final boolean isForFeed) {
    final List<String> problems = new ArrayList<>();
    checkTransport(problems);
    checkLimits(problems);
    checkTimers(problems);
    final SessionToken token = checkSession(problems);
    tls = loadTls(problems, isForFeed);
    checkName(problems);
    if (!problems.isEmpty()) {
      throw new IllegalArgumentException(
          "invalid client settings:\n  " + String.join("\n  ", problems));
    }
    return new ClientConfig(
        clusterId,
        ingressEndpoints,
        maxCommandLength,
        maxInFlightCommands,
        maxInFlightBytes,
        TimeUnit.MILLISECONDS.toNanos(keepAliveIntervalMs),
        TimeUnit.MILLISECONDS.toNanos(idleKeepAliveIntervalMs),
        TimeUnit.MILLISECONDS.toNanos(leaderTimeoutMs),
        TimeUnit.MILLISECONDS.toNanos(queryTimeoutMs),
        name,
        token,
        resumeFrom,
        readOnly,
        relay);
  }

  /** Returns the files that {@link #validate} has loaded, or null without TLS. */
  TlsContext tlsContext() {
    return tls;
  }

  /** Validates the settings, and returns the network of a client with a session or queries. */
  NetworkConnector connector() {
    return connector(stream -> stream);
  }

  NetworkConnector connector(final Function<SocketStream, ByteStream> wrapper) {
    final ClientConfig config = validate();
    return new NetworkConnector(config, tls, wrapper);
  }

  ClientListeners listeners() {
    return new ClientListeners(replyListener, queryListener, pushListener, connectionListener);
  }

  /** Returns null unless sessions are renewed. */
  Consumer<SessionEndedException> onRenewal() {
    return onRenewal;
  }

  IdleStrategy idleStrategy() {
    return idleStrategy == null
        ? new BackoffIdleStrategy(IDLE_SPINS, IDLE_YIELDS, MIN_PARK_NS, MAX_PARK_NS)
        : idleStrategy;
  }

  private TlsContext loadTls(final List<String> problems, final boolean isForFeed) {
    if (tlsFiles.isEmpty()) {
      return null;
    }
    try {
      final TlsContext loaded = new TlsContext(tlsFiles.get(0), tlsFiles.get(1), tlsFiles.get(2));
      final String refusal =
          loaded.own().role() != Identity.Role.ARCHIVER
                  && (isForFeed || loaded.own().role() != Identity.Role.OPERATOR)
              ? loaded.refusal()
              : tlsFiles.get(0) + " is the certificate of " + loaded.own() + ": use a client's";
      if (!refusal.isEmpty()) {
        problems.add("tls: " + refusal);
      }
      return loaded;
    } catch (final IllegalArgumentException e) {
      problems.add("tls: " + e.getMessage());
      return null;
    }
  }

  private void checkName(final List<String> problems) {
    final String refusal = ClientName.refusal(name, tls == null ? null : tls.own().principal());
    if (refusal != null) {
      problems.add("name: " + refusal);
    }
  }

  private void checkTransport(final List<String> problems) {
    if (ingressEndpoints.isEmpty()) {
      problems.add("ingressEndpoints is required: host:port of at least one node");
    }
    ingressEndpoints.forEach(endpoint -> checkEndpoint(problems, endpoint));
  }

  private void checkLimits(final List<String> problems) {
    if (maxCommandLength < 1 || maxCommandLength > MAX_COMMAND_LENGTH) {
      problems.add(
          "maxCommandLength=" + maxCommandLength + " must be from 1 to " + MAX_COMMAND_LENGTH);
    }
    if (!BitUtil.isPowerOfTwo(maxInFlightCommands)
        || maxInFlightCommands > MAX_IN_FLIGHT_COMMANDS) {
      problems.add(
          "maxInFlightCommands=" + maxInFlightCommands + " must be a power of two up to 1048576");
    }
    final long minBytes = 2L * CommandEntry.lengthOf(maxCommandLength);
    if (maxInFlightBytes % 8 != 0 || maxInFlightBytes < minBytes) {
      problems.add(
          "maxInFlightBytes="
              + maxInFlightBytes
              + " must be a multiple of 8 and at least "
              + minBytes
              + ", to hold two commands of maxCommandLength="
              + maxCommandLength);
    }
  }

  private void checkTimers(final List<String> problems) {
    if (queryTimeoutMs < 1) {
      problems.add("queryTimeoutMs=" + queryTimeoutMs + " must be at least 1");
    }
    if (keepAliveIntervalMs < 1) {
      problems.add("keepAliveIntervalMs=" + keepAliveIntervalMs + " must be at least 1");
    }
    if (idleKeepAliveIntervalMs < 0) {
      problems.add("idleKeepAliveIntervalMs=" + idleKeepAliveIntervalMs + " must be at least 0");
    }
    if (leaderTimeoutMs < 2 * keepAliveIntervalMs) {
      problems.add(
          "leaderTimeoutMs="
              + leaderTimeoutMs
              + " must be at least twice keepAliveIntervalMs="
              + keepAliveIntervalMs);
    }
  }

  /** Returns the token to resume, or null if there is no valid one. */
  private SessionToken checkSession(final List<String> problems) {
    if (readOnly && !resumeToken.isEmpty()) {
      problems.add(
          "readOnly cannot be combined with resume, because a read-only client has no session");
    }
    if (readOnly && pushListener != null) {
      problems.add(
          "readOnly cannot be combined with pushListener, because a read-only client has no"
              + " session");
    }
    if (resumeFrom < 0) {
      problems.add("resumeFrom=" + resumeFrom + " must be at least 0");
    }
    if (resumeFrom != 0 && resumeToken.isEmpty()) {
      problems.add("resumeFrom=" + resumeFrom + " requires a session token: call resume(token)");
    }
    try {
      final SessionToken token = resumeToken.isEmpty() ? null : SessionToken.parse(resumeToken);
      if (token != null && token.clusterId() != clusterId) {
        problems.add("resume: the token belongs to another cluster than clusterId=" + clusterId);
      }
      return token;
    } catch (final IllegalArgumentException e) {
      problems.add("resume: " + e.getMessage());
      return null;
    }
  }

  private static void checkEndpoint(final List<String> problems, final String endpoint) {
    try {
      if (Endpoint.parse(endpoint).port() == 0) {
        problems.add("ingressEndpoints needs a port: endpoint=" + endpoint);
      }
    } catch (final IllegalArgumentException e) {
      problems.add("ingressEndpoints: " + e.getMessage());
    }
  }
}
