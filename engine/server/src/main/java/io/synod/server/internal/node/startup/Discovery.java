package io.synod.server.internal.node.startup;

import io.synod.net.protocol.Endpoint;
import io.synod.net.protocol.Greeting;
import io.synod.net.protocol.Service;
import io.synod.net.socket.BlockingStream;
import io.synod.net.socket.SocketStream;
import io.synod.net.tls.Identity;
import io.synod.paxos.Configuration;
import io.synod.paxos.Member;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.peers.control.ControlClient;
import io.synod.server.internal.peers.control.ControlMessage;
import io.synod.server.internal.peers.control.ControlMessage.Describe;
import io.synod.server.internal.peers.control.ControlMessage.Description;
import io.synod.server.internal.peers.control.ControlMessage.Unlisted;
import io.synod.server.internal.runtime.ThreadWorker;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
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
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Asks other nodes about their cluster. Each request has a daemon thread of its own, so that one
 * dead host does not delay the others. The caller can be interrupted. One thread at a time may use
 * this class.
 */
public final class Discovery {
  private static final String SILENT = "it does not answer";

  /**
   * The outcome of a request.
   *
   * @param welcome null if the node has not greeted.
   * @param message null if there is a problem.
   * @param sender the party that has sent the message, or null without TLS or without a message.
   * @param isPortClosed whether the problem is that nothing accepts connections at the address.
   */
  record Answer(
      Endpoint node,
      Greeting welcome,
      ControlMessage message,
      Identity sender,
      String problem,
      boolean isPortClosed) {
    /** Returns the outcome for a node that has sent nothing in time. */
    static Answer silent(final Endpoint node, final Greeting welcome, final String problem) {
      return new Answer(node, welcome, null, null, problem, false);
    }

    /** Returns null unless the node has described its cluster. */
    Description description() {
      return message instanceof Description description ? description : null;
    }

    boolean isOfOtherCluster(final NodeConfig config) {
      return welcome != null && welcome.isOfOtherCluster(clusterIdOf(config));
    }

    boolean isRunning() {
      return message instanceof Description || message instanceof Unlisted;
    }

    boolean hasHistory() {
      return isRunning() && welcome.historyId() != Greeting.ANY_HISTORY;
    }
  }

  private final NodeConfig config;
  private final LongSupplier historyId;

  /** Requests that have outlasted a call are awaited again, so their threads cannot pile up. */
  private final Map<Endpoint, CompletableFuture<Answer>> pending = new HashMap<>();

  /** Creates a caller that has no history, and so may ask the nodes of any. */
  public Discovery(final NodeConfig config) {
    this(config, () -> Greeting.ANY_HISTORY);
  }

  Discovery(final NodeConfig config, final LongSupplier historyId) {
    this.historyId = historyId;
    this.config = config;
  }

  /**
   * Returns the other nodes in {@code join}, in {@code members} and in a configuration.
   *
   * @param known a configuration whose nodes are asked too, or null.
   */
  Set<Endpoint> nodes(final Configuration known) {
    final Set<Endpoint> nodes = new LinkedHashSet<>(config.seeds());
    config.listedMembers().forEach(member -> nodes.add(member.endpoint()));
    nodes.addAll(addresses(known == null ? List.of() : known.peers()));
    nodes.remove(config.ownEndpoint());
    return nodes;
  }

  /** Returns the addresses of members other than this node. */
  Set<Endpoint> addresses(final List<Member> members) {
    final Set<Endpoint> nodes = new LinkedHashSet<>();
    for (final Member member : members) {
      try {
        nodes.add(config.endpointOf(member));
      } catch (final IllegalArgumentException ignored) {
        // A peer has claimed an invalid address, which the transport reports.
      }
    }
    nodes.remove(config.ownEndpoint());
    return nodes;
  }

  /** Asks nodes in parallel, and returns one answer for each after at most the timeout. */
  List<Answer> ask(final Set<Endpoint> nodes, final ControlMessage request, final long timeoutMs)
      throws InterruptedException {
    final long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    pending.entrySet().removeIf(each -> each.getValue().isDone() && !nodes.contains(each.getKey()));
    nodes.forEach(node -> pending.computeIfAbsent(node, each -> start(each, request)));
    final List<Answer> answers = new ArrayList<>();
    for (final Endpoint node : nodes) {
      try {
        answers.add(pending.get(node).get(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS));
        pending.remove(node);
      } catch (final TimeoutException | ExecutionException e) {
        answers.add(Answer.silent(node, null, SILENT));
      }
    }
    return answers;
  }

  /** Asks nodes in parallel, and returns true as soon as one reports that it is ready. */
  public boolean isAnyReady(final List<Endpoint> nodes, final long timeoutMs)
      throws InterruptedException {
    final long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    final BlockingQueue<Answer> answers = new LinkedBlockingQueue<>();
    for (final Endpoint node : nodes) {
      final var unused = start(node, Describe.ANONYMOUS).thenAccept(answers::add);
    }
    for (int i = 0; i < nodes.size(); i++) {
      final Answer answer = answers.poll(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
      if (answer != null && answer.description() != null && answer.description().isReady()) {
        return true;
      }
    }
    return false;
  }

  /** Returns the description with the highest configuration number, preferably a settled one. */
  static Optional<Description> newest(final Stream<Description> descriptions) {
    return descriptions.max(
        Comparator.comparingInt((Description each) -> each.latest().number())
            .thenComparing(Description::isSettled));
  }

  static Stream<Description> descriptions(final List<Answer> answers) {
    return answers.stream().map(Answer::description).filter(Objects::nonNull);
  }

  static int fingerprint(final Description description) {
    return NodeConfig.fingerprint(description.origin(), description.application());
  }

  static boolean isOfCluster(final Description description, final NodeConfig config) {
    return description.clusterId() == config.clusterId()
        && fingerprint(description) == config.fingerprint();
  }

  /** Asks one node on the caller's thread. */
  Answer call(final Endpoint node, final ControlMessage request) {
    final Greeting hello =
        Greeting.hello(Service.MEMBER, Greeting.ANY_NODE, clusterIdOf(config))
            .inHistory(historyId.getAsLong());
    final SocketStream stream =
        SocketStream.connect(node, hello, config.tls(), SocketStream.Owner.NONE);
    try (BlockingStream blocking = new BlockingStream(stream)) {
      final ControlMessage message = ControlClient.exchange(blocking, request);
      final String problem =
          message instanceof Unlisted
              ? "its cluster lists no member "
                  + config.tls().own().name()
                  + ", which this node's certificate names: run synod members add, or synod members"
                  + " replace ID if this node takes the place of another"
              : "";
      return new Answer(node, stream.welcome(), message, stream.peer(), problem, false);
    } catch (final SocketTimeoutException e) {
      return Answer.silent(node, stream.welcome(), SILENT);
    } catch (final IOException e) {
      final String prefix = stream.welcome() == null && !stream.isRefused() ? SILENT + ": " : "";
      return new Answer(
          node, stream.welcome(), null, null, prefix + e.getMessage(), stream.isPortClosed());
    }
  }

  private CompletableFuture<Answer> start(final Endpoint node, final ControlMessage request) {
    final CompletableFuture<Answer> answer = new CompletableFuture<>();
    new ThreadWorker("synod-discovery-request")
        .start(
            () -> {
              try {
                answer.complete(call(node, request));
              } catch (final RuntimeException e) {
                answer.complete(Answer.silent(node, null, SILENT + ": " + e));
              }
            });
    return answer;
  }

  /** A joining node may know its cluster only from its certificate, or not at all. */
  private static long clusterIdOf(final NodeConfig config) {
    return Objects.requireNonNullElse(
        config.get(NodeSettings.CLUSTER_ID),
        config.tls() == null ? Greeting.ANY_CLUSTER : config.tls().own().clusterId());
  }
}
