package io.synod.server.internal.startup;

import io.synod.paxos.internal.Configuration;
import io.synod.paxos.internal.Member;
import io.synod.server.internal.admin.AdminResponse;
import io.synod.server.internal.admin.JsonCodec;
import io.synod.server.internal.admin.Promoter;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.config.NodeIdentity;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.datadir.Disk;
import io.synod.server.internal.datadir.JournalException;
import io.synod.server.internal.datadir.PromotedDirectory;
import io.synod.server.internal.datadir.StoredMembership;
import io.synod.server.internal.snapshot.SnapshotException;
import io.synod.server.internal.snapshot.SnapshotMetadata;
import io.synod.server.internal.snapshot.SnapshotReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Turns an observer into a server of a new cluster, after the voters of its cluster were lost. This
 * is the node's side of {@code synod unsafe-promote}, which sends the same snapshot to each
 * observer.
 *
 * <p>The running node restores that snapshot beside its data with {@link RestoredData}, and ends.
 * Its next start activates the restored data. A small record of the promotion lets the command
 * continue with the same snapshot and members if it was interrupted.
 */
public final class Promotion implements Promoter {

  private static final String RECORD = "promotion.json";
  private static final String UPLOAD = ".promotion.synod";
  private static final Pattern QUERY = Pattern.compile("cluster=([0-9]{1,19})&members=([^&]+)");

  /** The content of {@link #RECORD}. */
  private record Outcome(
      long formerClusterId, long clusterId, long instance, long clusterTimeNs, String members) {}

  private final NodeConfig config;
  private final Path directory;
  private final Supplier<Configuration> latest;
  private final Runnable end;

  /**
   * Creates the operation of a running node.
   *
   * @param latest supplies the node's latest configuration on any thread.
   * @param end makes the node end. It is called on another thread.
   */
  public Promotion(
      final NodeConfig config, final Supplier<Configuration> latest, final Runnable end) {
    this.config = config;
    this.latest = latest;
    this.end = end;
    directory = config.dataDirectory();
  }

  /**
   * Completes a promotion before a node starts. The node's settings may still name the former
   * cluster, because nobody has edited them in between.
   *
   * @return the settings, with the new cluster's id if they name the former one.
   */
  public static NodeConfig beforeStart(final NodeConfig config) {
    final Path directory = config.dataDirectory();
    if (PromotedDirectory.isPending(directory)) {
      PromotedDirectory.activate(directory, RECORD::equals);
    }
    final Long stated = config.get(NodeSettings.CLUSTER_ID);
    if (stated == null || !StoredMembership.exists(PromotedDirectory.former(directory, stated))) {
      return config;
    }
    return config.promotedTo(StoredMembership.read(directory).clusterId());
  }

  @Override
  public AdminResponse describe() {
    try {
      final Path file = directory.resolve(RECORD);
      final String record = Files.exists(file) ? Files.readString(file) : "";
      // A record remains after a failed attempt, and after the node has become an observer again.
      final boolean isPromoted =
          PromotedDirectory.isPending(directory) || (!isObserver() && isOfThisCluster(record));
      return AdminResponse.json(HttpURLConnection.HTTP_OK, isPromoted ? record : "{}\n");
    } catch (final IOException e) {
      return refusal(e);
    }
  }

  @Override
  public synchronized AdminResponse receive(final String query, final InputStream snapshot) {
    final Path file = directory.resolve(UPLOAD);
    try {
      // The caller reads the answer only after it has sent the whole body.
      Files.copy(snapshot, file, StandardCopyOption.REPLACE_EXISTING);
      final Matcher arguments = QUERY.matcher(String.valueOf(query));
      if (!arguments.matches()) {
        throw new IllegalArgumentException("the parameters must be cluster=ID&members=LIST");
      }
      restore(
          file, arguments.group(1), URLDecoder.decode(arguments.group(2), StandardCharsets.UTF_8));
      return describe();
    } catch (final IllegalArgumentException | SnapshotException e) {
      return AdminResponse.error(HttpURLConnection.HTTP_BAD_REQUEST, e.getMessage());
    } catch (final IOException | UncheckedIOException | JournalException e) {
      return refusal(e);
    } finally {
      final boolean unused = file.toFile().delete();
    }
  }

  @Override
  public void onAnswered() {
    if (PromotedDirectory.isPending(directory)) {
      end.run();
    }
  }

  private void restore(final Path snapshot, final String clusterId, final String members)
      throws IOException {
    final SnapshotMetadata head = SnapshotReader.verify(snapshot, bytes -> {});
    check(head);
    final NodeConfig.Builder builder = NodeConfig.builder();
    config.asText().forEach(builder::set);
    final NodeConfig settings =
        builder
            .set(NodeSettings.CLUSTER_ID.name(), clusterId)
            .set(NodeSettings.MEMBERS, members)
            .set(NodeSettings.DATA_DIR, PromotedDirectory.pending(directory).toString())
            .set(NodeSettings.JOIN, "")
            .set(NodeSettings.PREFERRED_LEADERS, "")
            .set(NodeSettings.QUORUM_PHASE1, 0)
            .set(NodeSettings.QUORUM_PHASE2, 0)
            .build();
    if (Files.exists(PromotedDirectory.former(directory, settings.clusterId()))) {
      throw new IllegalArgumentException(
          "this node has belonged to cluster " + clusterId + " before: choose another id");
    }

    // The agreed settings come from the snapshot, because those of the nodes may differ.
    final Configuration origin =
        settings.configuration().withTerms(head.configuration(config.configuration()).terms());
    final Member self = origin.member(config.nodeId());
    writeRecord(head, settings.clusterId(), origin);
    RestoredData.write(
        settings.withIdentity(new NodeIdentity(settings.clusterId(), self, origin, origin)),
        head,
        snapshot,
        bytes -> {});
  }

  private void check(final SnapshotMetadata head) {
    final String node = "node " + config.nodeId();
    final Path former = PromotedDirectory.former(directory, config.clusterId());
    if (PromotedDirectory.isPending(directory)) {
      throw new IllegalArgumentException(node + " is already promoted: start it again");
    }
    if (!isObserver()) {
      throw new IllegalArgumentException(node + " is not an observer");
    }
    if (head.clusterId() != config.clusterId()) {
      throw new IllegalArgumentException(
          node + " belongs to cluster " + config.clusterId() + ", but the snapshot does not");
    }
    if (Files.exists(former)) {
      throw new IllegalArgumentException(node + " needs " + former + ": move that elsewhere");
    }
  }

  private boolean isOfThisCluster(final String record) {
    try {
      return JsonCodec.get().read(record, Outcome.class).clusterId() == config.clusterId();
    } catch (final IllegalArgumentException e) {
      // There is no record, or a crash has interrupted the attempt that wrote it.
      return false;
    }
  }

  private boolean isObserver() {
    return latest.get().members().stream()
        .filter(member -> member.id() == config.nodeId())
        .anyMatch(Member::isObserver);
  }

  private void writeRecord(
      final SnapshotMetadata head, final long clusterId, final Configuration origin)
      throws IOException {
    final Path record = directory.resolve(RECORD);
    Files.writeString(
        record,
        JsonCodec.get()
            .write(
                new Outcome(
                    head.clusterId(),
                    clusterId,
                    head.instance(),
                    head.clusterTimeNs(),
                    origin.members().stream()
                        .map(member -> member.id() + "=" + member.address())
                        .collect(Collectors.joining(",")))));
    Disk.SYSTEM.sync(record);
  }

  private AdminResponse refusal(final Exception cause) {
    return AdminResponse.error(
        HttpURLConnection.HTTP_UNAVAILABLE,
        "node " + config.nodeId() + " cannot use " + directory + ": " + cause.getMessage());
  }
}
