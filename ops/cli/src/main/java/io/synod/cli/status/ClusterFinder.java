package io.synod.cli.status;

import io.synod.cli.AdminClient;
import io.synod.cli.AdminOptions;
import io.synod.cli.ClusterOptions;
import io.synod.cli.UserException;
import io.synod.net.protocol.Endpoint;
import io.synod.server.internal.replica.membership.ClusterHealth;
import io.synod.server.internal.runtime.ThreadWorker;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;

/**
 * Finds a cluster's current members and its leader. The addresses that the user gives are only
 * seeds: one of them must answer, and the others may have left the cluster. The finder remembers
 * every member that it has seen, so it still reaches the cluster after all seeds are removed.
 */
public final class ClusterFinder {
  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  private final AdminClient client;
  private final List<Endpoint> seeds;
  private final Set<Endpoint> known;
  private final List<ClusterView> views = new ArrayList<>();
  private final Map<Endpoint, String> problems = new LinkedHashMap<>();
  private ClusterView first;
  private boolean isRefused;

  public ClusterFinder(final AdminClient client, final List<Endpoint> seeds) {
    this.client = client;
    this.seeds = seeds;
    known = new LinkedHashSet<>(seeds);
  }

  /** Creates a finder for the cluster that a command's options name. */
  public static ClusterFinder of(final ClusterOptions cluster, final AdminOptions admin) {
    cluster.checkKnown();
    return new ClusterFinder(
        admin.client(cluster.config()),
        cluster.nodes().isEmpty() ? cluster.adminEndpoints() : admin.adminApis(cluster.nodes()));
  }

  public AdminClient client() {
    return client;
  }

  /**
   * Returns the admin APIs of the current members. Seeds that answer are included even if they are
   * not members, and so are all seeds if the membership has never changed or is not known.
   */
  public static List<Endpoint> adminApis(final AdminClient client, final List<Endpoint> seeds)
      throws InterruptedException {
    return new ClusterFinder(client, seeds).adminApis();
  }

  /** Asks all known nodes, and returns {@link #adminApis(AdminClient, List)}. */
  public List<Endpoint> adminApis() throws InterruptedException {
    askAll();
    if (views.isEmpty()) {
      return seeds;
    }
    final ClusterView newest = newest();
    final Map<Integer, Endpoint> members = new LinkedHashMap<>(newest.adminApis());
    // A seed may reach a member through a tunnel or on a port of its own.
    for (final ClusterView view : ofCluster()) {
      if (seeds.contains(view.endpoint())) {
        members.replace(view.nodeId(), view.endpoint());
      }
    }
    final Set<Endpoint> result = new LinkedHashSet<>(members.values());
    // Two names of one member must not count as two members. A node that answers at the address of
    // another member is misconfigured, and stays in the list.
    final Set<Endpoint> aliases =
        ofCluster().stream()
            .filter(view -> members.containsKey(view.nodeId()))
            .filter(
                view ->
                    view.endpoint().equals(newest.adminApis().get(view.nodeId()))
                        || !newest.adminApis().containsValue(view.endpoint()))
            .map(ClusterView::endpoint)
            .collect(Collectors.toSet());
    seeds.stream()
        .filter(seed -> !aliases.contains(seed))
        .filter(seed -> newest.membership().number() == 1 || !problems.containsKey(seed))
        .forEach(result::add);
    return List.copyOf(result);
  }

  /**
   * Asks all known nodes again.
   *
   * @return false if no node of the cluster answers.
   * @throws UserException if the seeds belong to different clusters.
   */
  public boolean refresh() throws InterruptedException {
    final boolean isFirst = first == null;
    askAll();
    for (final ClusterView view : views) {
      if (isFirst && seeds.contains(view.endpoint()) && view.clusterId() != first.clusterId()) {
        throw new UserException(
            String.format(
                "%s belongs to cluster %s, but %s to cluster %s: name the nodes of one cluster",
                first.endpoint(), first.clusterId(), view.endpoint(), view.clusterId()));
      }
    }
    return !ofCluster().isEmpty();
  }

  /**
   * Asks all known nodes again, and returns {@link #newest}.
   *
   * @throws UserException if no node answers.
   */
  public ClusterView find() throws InterruptedException {
    if (!refresh()) {
      throw new UserException(
          describeProblems() + (isRefused ? "" : ": name a running member with --nodes"));
    }
    return newest();
  }

  /**
   * Returns an answer with the newest configuration: that of the leader, or else preferably that of
   * a node whose thread is not blocked.
   */
  public ClusterView newest() {
    return leader()
        .or(
            () ->
                ofNewestConfiguration().stream().max(Comparator.comparing(ClusterView::isCurrent)))
        .orElseThrow();
  }

  /** Returns the admin APIs of the cluster's nodes that have answered. */
  public List<Endpoint> answering() {
    return ofCluster().stream().map(ClusterView::endpoint).toList();
  }

  /** Returns the health of the newest configuration, unless no node has answered. */
  public Optional<ClusterHealth> health(final List<NodeStatus> nodes) {
    return ofCluster().isEmpty()
        ? Optional.empty()
        : Optional.of(new ClusterHealth(newest().membership(), NodeStatus.conditions(nodes)));
  }

  /** Returns the leader of the newest configuration, if it has answered. */
  public Optional<ClusterView> leader() {
    final List<ClusterView> newest = ofNewestConfiguration();
    final long id = LeaderClaim.leader(newest.stream().map(ClusterView::claim).toList());
    return newest.stream().filter(view -> view.nodeId() == id).findFirst();
  }

  private List<ClusterView> ofNewestConfiguration() {
    final int number =
        ofCluster().stream().mapToInt(view -> view.membership().number()).max().orElse(0);
    return ofCluster().stream().filter(view -> view.membership().number() == number).toList();
  }

  /** Explains why {@link #leader} is empty. */
  public String describeProblems() {
    final String silent =
        problems.entrySet().stream()
            .map(each -> each.getKey() + ": " + each.getValue())
            .collect(Collectors.joining(", ", " (", ")"));
    final String none = isRefused ? "the request has failed at every node" : "no node answers";
    return (ofCluster().isEmpty() ? none : "no node that answers is the leader")
        + (problems.isEmpty() ? "" : silent);
  }

  /** An address that a member has left may now belong to a node of another cluster. */
  private List<ClusterView> ofCluster() {
    return views.stream().filter(view -> view.clusterId() == first.clusterId()).toList();
  }

  private void askAll() throws InterruptedException {
    views.clear();
    problems.clear();
    isRefused = false;
    final Set<Endpoint> asked = new LinkedHashSet<>();
    while (!asked.containsAll(known)) {
      ask(known.stream().filter(asked::add).toList());
      if (!ofCluster().isEmpty()) {
        known.addAll(newest().adminApis().values());
      }
    }
  }

  /** Asks in parallel, so that several dead hosts cost one timeout. */
  private void ask(final Collection<Endpoint> endpoints) throws InterruptedException {
    final Map<Endpoint, FutureTask<ClusterView>> requests = new LinkedHashMap<>();
    for (final Endpoint endpoint : endpoints) {
      final FutureTask<ClusterView> request =
          new FutureTask<>(
              () ->
                  ClusterView.parse(
                      endpoint, client.get(endpoint, "/v1/members?probe=false", TIMEOUT)));
      requests.put(endpoint, request);
      new ThreadWorker("synod-find-" + endpoint).start(request);
    }
    for (final Map.Entry<Endpoint, FutureTask<ClusterView>> request : requests.entrySet()) {
      try {
        views.add(request.getValue().get());
        if (first == null) {
          first = views.get(0);
        }
      } catch (final ExecutionException e) {
        if (e.getCause() instanceof IOException cause
            && NodeStatus.Answer.of(cause) == NodeStatus.Answer.REFUSED) {
          isRefused = true;
        }
        problems.put(
            request.getKey(),
            e.getCause() instanceof IOException cause
                ? AdminClient.describe(cause)
                : e.getCause().toString());
      }
    }
  }
}
