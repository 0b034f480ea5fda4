package io.synod.server.internal.startup;

import io.synod.client.internal.protocol.Endpoint;
import io.synod.paxos.internal.Configuration;
import io.synod.paxos.internal.Member;
import io.synod.server.internal.config.ClusterMember;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.runtime.ThreadWorker;
import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/**
 * Fetches the {@link ConfigurationPage} of other nodes. Each request has a daemon thread of its
 * own, because neither a name lookup nor a socket read can be interrupted, and one dead host must
 * not delay the others. The caller can be interrupted. One thread at a time may use this class.
 */
public final class Discovery {
  private static final String THREAD_NAME = "synod-discovery-request";
  private static final int MAX_PAGE_LENGTH = 64 * 1024;
  private static final int NONCE_LENGTH = 16;
  private static final int SOCKET_TIMEOUT_MS = 2_000;

  /** A node's page, or else why there is none. */
  record Answer(Endpoint node, ConfigurationPage page, String problem) {}

  private final NodeConfig config;
  private final SecureRandom random = new SecureRandom();

  /** Requests that have outlasted a call are awaited again, so their threads cannot pile up. */
  private final Map<Endpoint, CompletableFuture<Answer>> pending = new HashMap<>();

  public Discovery(final NodeConfig config) {
    this.config = config;
  }

  /**
   * Returns the admin APIs of {@code join}, of {@code members} and of a configuration. Members are
   * assumed to have the same {@code http.port} as this node.
   *
   * @param known a configuration whose nodes are asked too, or null.
   */
  Set<Endpoint> nodes(final Configuration known) {
    final Set<Endpoint> nodes = new LinkedHashSet<>(config.seeds());
    nodes.addAll(adminApisOf(config.listedMembers()));
    nodes.addAll(adminApis(known == null ? List.of() : known.peers()));
    return nodes;
  }

  /** Returns the admin APIs of members other than this node. */
  Set<Endpoint> adminApis(final List<Member> members) {
    final Set<Endpoint> nodes = new LinkedHashSet<>();
    for (final Member member : members) {
      try {
        nodes.addAll(adminApisOf(List.of(new ClusterMember(member, config.endpointOf(member)))));
      } catch (final IllegalArgumentException ignored) {
        // A peer has claimed an invalid address, which the transport reports.
      }
    }
    return nodes;
  }

  private Set<Endpoint> adminApisOf(final List<ClusterMember> members) {
    final Set<Endpoint> nodes = new LinkedHashSet<>();
    final Endpoint self = config.ownEndpoint();
    for (final ClusterMember member : members) {
      if (!config.httpPort().equals(NodeSettings.OFF) && !member.endpoint().equals(self)) {
        nodes.add(new Endpoint(member.endpoint().host(), EndpointCheck.httpPort(config, member)));
      }
    }
    return nodes;
  }

  /** Asks nodes in parallel, and returns one answer for each after at most the timeout. */
  List<Answer> ask(final Set<Endpoint> nodes, final long timeoutMs) throws InterruptedException {
    return ask(nodes, "", timeoutMs);
  }

  /** Asks like {@link #ask(Set, long)}, with the parameters of {@link ConfigurationPage#caller}. */
  List<Answer> ask(final Set<Endpoint> nodes, final String caller, final long timeoutMs)
      throws InterruptedException {
    final long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    pending.entrySet().removeIf(each -> each.getValue().isDone() && !nodes.contains(each.getKey()));
    nodes.forEach(node -> pending.computeIfAbsent(node, each -> start(each, caller)));
    final List<Answer> answers = new ArrayList<>();
    for (final Endpoint node : nodes) {
      try {
        answers.add(pending.get(node).get(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS));
        pending.remove(node);
      } catch (final TimeoutException | ExecutionException e) {
        answers.add(new Answer(node, null, "it does not answer"));
      }
    }
    return answers;
  }

  /** Asks nodes in parallel, and returns true as soon as one reports that it is ready. */
  public static boolean isAnyReady(final List<Endpoint> nodes, final long timeoutMs)
      throws InterruptedException {
    final long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    final BlockingQueue<Boolean> answers = new LinkedBlockingQueue<>();
    nodes.forEach(node -> new ThreadWorker(THREAD_NAME).start(() -> answers.add(isReady(node))));
    for (int i = 0; i < nodes.size(); i++) {
      if (Boolean.TRUE.equals(answers.poll(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS))) {
        return true;
      }
    }
    return false;
  }

  private static boolean isReady(final Endpoint node) {
    try {
      return get(node, "/ready", (body, signature) -> true);
    } catch (final IOException | IllegalArgumentException e) {
      return false;
    }
  }

  /** Returns the page with the highest configuration number, preferably a settled one. */
  static Optional<ConfigurationPage> newest(final Stream<ConfigurationPage> pages) {
    return pages.max(
        Comparator.comparingInt((ConfigurationPage page) -> page.latest().number())
            .thenComparing(ConfigurationPage::isSettled));
  }

  static Stream<ConfigurationPage> pages(final List<Answer> answers) {
    return answers.stream().map(Answer::page).filter(Objects::nonNull);
  }

  private CompletableFuture<Answer> start(final Endpoint node, final String caller) {
    final byte[] nonce = new byte[NONCE_LENGTH];
    random.nextBytes(nonce);
    return CompletableFuture.supplyAsync(
        () -> fetch(node, "nonce=" + HexFormat.of().formatHex(nonce) + caller),
        task -> new ThreadWorker(THREAD_NAME).start(task));
  }

  private Answer fetch(final Endpoint node, final String query) {
    try {
      return get(
          node,
          ConfigurationPage.PATH + "?" + query,
          (json, signature) ->
              new Answer(node, ConfigurationPage.parse(query, json, signature, config.keys()), ""));
    } catch (final IOException | RuntimeException e) {
      return new Answer(node, null, describe(e));
    }
  }

  /**
   * Fetches a page on the caller's thread.
   *
   * @param parser receives the body, and the signature or null.
   */
  static <T> T get(
      final Endpoint node, final String target, final BiFunction<String, String, T> parser)
      throws IOException {
    final HttpURLConnection connection =
        (HttpURLConnection)
            URI.create("http://" + node + target).toURL().openConnection(Proxy.NO_PROXY);
    try {
      connection.setConnectTimeout(SOCKET_TIMEOUT_MS);
      connection.setReadTimeout(SOCKET_TIMEOUT_MS);
      connection.setInstanceFollowRedirects(false);
      connection.setRequestProperty("Connection", "close");
      connection.setRequestProperty(ConfigurationPage.NODE_HEADER, "true");
      if (connection.getResponseCode() == HttpURLConnection.HTTP_UNAVAILABLE) {
        throw new IOException("it is starting");
      }
      if (connection.getResponseCode() != HttpURLConnection.HTTP_OK) {
        throw new IOException(
            "it answers with HTTP " + connection.getResponseCode() + ", so it is not an admin API");
      }
      try (InputStream body = connection.getInputStream()) {
        return parser.apply(
            new String(body.readNBytes(MAX_PAGE_LENGTH), StandardCharsets.UTF_8),
            connection.getHeaderField(ConfigurationPage.SIGNATURE_HEADER));
      }
    } finally {
      connection.disconnect();
    }
  }

  /** Says why a node has given no valid answer. */
  static String describe(final Exception problem) {
    return problem instanceof UnknownHostException
        ? "its name does not resolve"
        : Objects.requireNonNullElse(problem.getMessage(), problem.toString());
  }
}
