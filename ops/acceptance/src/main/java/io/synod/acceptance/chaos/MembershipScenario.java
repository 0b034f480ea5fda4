package io.synod.acceptance.chaos;

import io.synod.acceptance.chaos.RunbookOperator.Interference;
import io.synod.cli.Choice;
import io.synod.cli.UserException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;

/**
 * The round of {@code synod chaos --membership}. It replaces all three original nodes, grows to
 * five, shrinks to three, upgrades the state machine and replaces a wiped disk. Every step kills a
 * node, but leaves a quorum running. The seed chooses the followers and the moments of the kills.
 */
final class MembershipScenario {
  /** The steps in their order. The cluster recovers after each. */
  enum Step {
    REPLACE_LEADER("the leader moves to a new host; a follower is killed"),
    REPLACE_DEAD_HOST("a host dies for good; its successor is killed"),
    REPLACE_NODE("the last original node moves; the leader is killed"),
    GROW("two nodes join; the leader is killed"),
    SHRINK("the leader and a follower leave; the leader is killed"),
    ROLLING_RESTART("onto new code, by SIGTERM; one follower is killed"),
    ACTIVATE("version 2; the leader is killed"),
    REPLACE_DISK("a disk is wiped; its successor is killed");

    final String description;

    Step(final String description) {
      this.description = description;
    }

    @Override
    public String toString() {
      return Choice.word(this);
    }
  }

  private static final int MAX_KILL_DELAY_MS = 400;
  private static final String ACTIVATE = "version activate 2";

  private final Testbed testbed;
  private final Monitor monitor;
  private final RunbookOperator operator;
  private final Random random;
  private final List<Integer> originals;
  private final List<Integer> removed = new ArrayList<>();
  private int lastHost;
  private UpgradeCheck upgrade = UpgradeCheck.NEVER_ACTIVATED;

  MembershipScenario(
      final Testbed testbed,
      final Monitor monitor,
      final RunbookOperator operator,
      final long seed) {
    this.testbed = testbed;
    this.monitor = monitor;
    this.operator = operator;
    random = new Random(new SplittableRandom(seed).nextLong());
    originals = testbed.nodes();
    lastHost = Collections.max(originals);
  }

  /** The check for the activation, as far as it has got. */
  UpgradeCheck upgradeCheck() {
    return upgrade;
  }

  /** Runs a step on a cluster that has recovered, and waits until the removed nodes have exited. */
  void run(final Step step) throws IOException, InterruptedException {
    final int leader = monitor.leader();
    final List<Integer> followers = new ArrayList<>(testbed.nodes());
    followers.removeIf(host -> host == leader);
    Collections.shuffle(followers, random);
    final int follower = followers.get(0);
    switch (step) {
      case REPLACE_LEADER -> move(leader, killDuringChange(follower));
      case REPLACE_DEAD_HOST -> replaceDeadHost(anyOriginal());
      case REPLACE_NODE -> move(anyOriginal(), killDuringChange(leader));
      case GROW -> grow();
      case SHRINK -> shrink(leader, follower);
      case ROLLING_RESTART -> restartOntoNewCode(followers, leader);
      case ACTIVATE -> activate(leader);
      case REPLACE_DISK -> replaceDisk(random.nextBoolean() ? leader : follower);
    }
    for (final int host : removed) {
      monitor.awaitRemoval(host);
    }
    removed.clear();
  }

  private int anyOriginal() {
    final List<Integer> left = testbed.nodes().stream().filter(originals::contains).toList();
    return left.get(random.nextInt(left.size()));
  }

  private void move(final int host, final Interference interference)
      throws IOException, InterruptedException {
    expectRemoval(host);
    operator.replace(host, ++lastHost, interference);
  }

  private void replaceDeadHost(final int host) throws IOException, InterruptedException {
    testbed.crash(host);
    testbed.host(host).run("ip link set eth0 down");
    lastHost++;
    operator.replace(host, lastHost, killAfterJoining(lastHost));
    testbed.leave(host);
  }

  private void replaceDisk(final int host) throws IOException, InterruptedException {
    testbed.wipe(host);
    operator.replace(host, host, killAfterJoining(host));
  }

  private void grow() throws IOException, InterruptedException {
    final int first = ++lastHost;
    final int second = ++lastHost;
    operator.change(
        Interference.NONE,
        "members add " + Testbed.endpoint(first) + " " + Testbed.endpoint(second));
    testbed.join(first);
    testbed.join(second);
    monitor.awaitRecovery();
    operator.change(
        killDuringChange(monitor.leader()),
        "members promote " + operator.memberId(first) + " " + operator.memberId(second));
  }

  private void shrink(final int leader, final int follower)
      throws IOException, InterruptedException {
    expectRemoval(leader);
    expectRemoval(follower);
    operator.change(
        killDuringChange(leader),
        "members remove " + operator.memberId(leader) + " " + operator.memberId(follower));
  }

  private void restartOntoNewCode(final List<Integer> followers, final int leader)
      throws IOException, InterruptedException {
    testbed.installRelease(2);
    testbed.crash(followers.get(0));
    restart(followers.get(0));
    stopAndRestart(leader);
    final RunbookOperator.Outcome early = operator.attempt(Interference.NONE, ACTIVATE);
    if (early.exitCode() == 0) {
      throw new UserException("version 2 was activated while a node ran the old code");
    }
    stopAndRestart(followers.get(1));
  }

  private void stopAndRestart(final int host) throws IOException, InterruptedException {
    testbed.terminate(host);
    testbed.awaitExit(host);
    restart(host);
  }

  private void restart(final int host) throws IOException, InterruptedException {
    testbed.start(host);
    monitor.awaitRecovery();
  }

  private void activate(final int leader) throws IOException, InterruptedException {
    upgrade = new UpgradeCheck(System.nanoTime(), Long.MAX_VALUE);
    operator.change(killDuringChange(leader), ACTIVATE);
    upgrade = new UpgradeCheck(upgrade.requestedNs(), System.nanoTime());
  }

  private void expectRemoval(final int host) {
    testbed.allowExit(host);
    removed.add(host);
  }

  /**
   * Kills and restarts a node as soon as it learns of the next configuration, which hits the
   * election that follows a change. In one case of three, a random delay also triggers the kill,
   * which then precedes or interrupts the proposal.
   */
  private Interference killDuringChange(final int host) throws InterruptedException {
    final int number = operator.membership().number();
    final long delayNs =
        random.nextInt(3) == 0
            ? Duration.ofMillis(random.nextInt(MAX_KILL_DELAY_MS)).toNanos()
            : Long.MAX_VALUE;
    return command -> {
      final long startNs = System.nanoTime();
      while (System.nanoTime() - startNs < delayNs && !command.isDone() && isIn(host, number)) {
        TimeUnit.MILLISECONDS.sleep(1);
      }
      testbed.crash(host);
      testbed.start(host);
    };
  }

  /** Kills and restarts a new node as soon as it answers, which is while it catches up. */
  private Interference killAfterJoining(final int host) {
    return command -> {
      monitor.awaitAnswer(host);
      testbed.crash(host);
      testbed.start(host);
    };
  }

  private boolean isIn(final int host, final int configuration) throws InterruptedException {
    try {
      return testbed
              .admin()
              .get(Testbed.endpoint(host).adminApi(), "/v1/members?probe=false")
              .get("number")
              .getAsInt()
          <= configuration;
    } catch (final IOException e) {
      return false;
    }
  }
}
