package io.synod.acceptance.conformance;

import io.synod.api.CommandContext;
import io.synod.api.QueryContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.testkit.LocalCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** The cases for a real cluster with TLS. They share one cluster, and so must run one at a time. */
final class RealCases implements AutoCloseable {
  static final String PREFIX = "real-";

  private LocalCluster cluster;

  /** Counts commands. The count is the reply, a push, an event and the result of every query. */
  private static final class Counter implements StateMachine {
    private final UnsafeBuffer count = new UnsafeBuffer(new byte[Long.BYTES]);

    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      count.putLong(0, count.getLong(0) + 1);
      context.push(context.sessionId(), count, 0, Long.BYTES);
      context.publish(count, 0, Long.BYTES);
      context.reply(count, 0, Long.BYTES);
    }

    @Override
    public void onQuery(
        final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
      context.reply(count, 0, Long.BYTES);
    }

    @Override
    public void saveSnapshot(final SnapshotOutput output) {
      output.write(count, 0, Long.BYTES);
    }

    @Override
    public void loadSnapshot(final SnapshotInput input) {
      input.read(count, 0, Long.BYTES);
    }
  }

  void addTo(final Map<String, CaseRun.Script> cases) {
    cases.put(PREFIX + "failovers", this::failovers);
    cases.put(PREFIX + "queries-and-pushes", this::queriesAndPushes);
    cases.put(PREFIX + "read-own-writes", this::readOwnWrites);
    cases.put(PREFIX + "resume", this::resume);
    cases.put(PREFIX + "new-member", this::newMember);
  }

  @Override
  public void close() {
    CloseHelper.close(cluster);
  }

  /** Stops each leader in the middle of a pipeline, while a subscriber follows the feed. */
  private void failovers(final CaseRun trial) {
    final TestedClient client = trial.start("connect " + directory() + " window=64");
    final long before = count(trial, client);
    final TestedClient subscriber = trial.start("subscribe " + directory() + " " + (before + 1));
    final List<Integer> ids = new ArrayList<>();
    for (int round = 0; round < 3; round++) {
      final int leader = cluster.awaitLeader();
      ids.addAll(client.commands(2000));
      client.outcome(ids.get(ids.size() - 2000));
      if (round != 1) {
        cluster.isolate(leader);
      }
      cluster.stop(leader);
      try {
        client.outcome(ids.get(ids.size() - 1));
        subscriber.awaitStream(before + ids.size());
      } finally {
        cluster.restart(leader);
      }
    }
    expectCounts(client, ids, before);
    for (long number = before + 1; number <= before + ids.size(); number++) {
      final String event = subscriber.stream.get(number);
      trial.require(
          event != null && event.endsWith(" " + TestedClient.hex(Frame.pack(number))),
          "Event " + number + " must be delivered.");
    }
  }

  private void queriesAndPushes(final CaseRun trial) {
    final TestedClient client = trial.start("connect " + directory() + " pushes");
    final long before = count(trial, client);
    expectCounts(client, client.commands(20), before);
    client.awaitStream(20);
    client.stream.forEach(
        (number, push) ->
            trial.require(
                push == null || push.equals(TestedClient.hex(Frame.pack(before + number))),
                "Push " + number + " must have its payload."));
    cluster.awaitSameState();
    for (final TestedClient reader :
        List.of(client, trial.start("connect " + directory() + " read-only"))) {
      for (final String consistency : SessionCases.CONSISTENCIES) {
        reader.expectReply(reader.query(0, consistency, "q"), Frame.pack(before + 20));
      }
    }
    client.end("close");
  }

  private void readOwnWrites(final CaseRun trial) {
    final TestedClient writer = trial.start("connect " + directory());
    final TestedClient reader = trial.start("connect " + directory() + " read-only");
    final long before = count(trial, writer);
    for (int i = 1; i <= 20; i++) {
      final String count = Frame.pack(before + i);
      final long instance = writer.expectReply(writer.command(0, "c"), count);
      reader.expectReply(reader.query(0, "stale:" + instance, "q"), count);
    }
    reader.expectFailure(reader.query(0, "stale:" + Long.MAX_VALUE, "q"), "rejected");
    writer.end("close");
  }

  /**
   * Hands a session to a second adapter, to the Java client and back, and fences the last owner.
   */
  private void resume(final CaseRun trial) {
    final String connect = "connect " + directory();
    TestedClient client = trial.start(connect);
    final long before = count(trial, client);
    expectCounts(client, client.commands(1), before);
    for (int owner = 1; owner <= 3; owner++) {
      client.end("detach");
      // The previous owner has not confirmed its only reply, so the cluster still has it.
      final String line = connect + " resume=" + client.await("detached") + " resume-from=" + owner;
      client = owner == 2 ? trial.start(Adapter.javaCommand(), line) : trial.start(line);
      expectCounts(client, client.commands(2), before + owner - 1);
    }
    final String token = client.await("connected").split(" ", -1)[0];
    final TestedClient last = trial.start(connect + " resume=" + token);
    trial.require(
        last.await("connected").endsWith(" 5"),
        "A resumed session must continue after appliedThrough.");
    client.expectFailure(client.command(0, "fenced"), "not-sent|unknown");
    client.await("error");
    expectCounts(last, last.commands(1), before + 4);
  }

  /** Tells the client only of a follower, and then replaces that node and the leader. */
  private void newMember(final CaseRun trial) {
    directory();
    final int leader = cluster.awaitLeader();
    final int follower = 1 + (leader % 3);
    final TestedClient client = trial.start("connect " + directory(cluster.endpoint(follower)));
    final long before = count(trial, client);
    final List<Integer> ids = client.commands(100);
    cluster.replace(follower);
    cluster.replace(leader);
    ids.addAll(client.commands(100));
    expectCounts(client, ids, before);
  }

  private static long count(final CaseRun trial, final TestedClient client) {
    final String[] outcome = client.outcome(client.query(0, "linearizable", ""));
    trial.require(outcome[0].equals("reply"), "A query without a deadline must be answered.");
    return Frame.wrap(Adapter.bytes(outcome[3])).getLong();
  }

  private static void expectCounts(
      final TestedClient client, final List<Integer> ids, final long before) {
    for (int i = 0; i < ids.size(); i++) {
      client.expectReply(ids.get(i), Frame.pack(before + i + 1));
    }
  }

  /** Starts the cluster if necessary, and returns a client directory that names all its members. */
  private Path directory() {
    if (cluster == null) {
      cluster =
          LocalCluster.startWithTls(
              3,
              Counter::new,
              node -> node.feedReaders("*").set("session.timeout.ms", 60_000).set("lease.ms", 100));
    }
    return directory(
        cluster.nodeIds().stream().map(cluster::endpoint).collect(Collectors.joining(",")));
  }

  private Path directory(final String members) {
    return CaseRun.describe(cluster.certificate("ann"), cluster.clusterId(), members, true);
  }
}
