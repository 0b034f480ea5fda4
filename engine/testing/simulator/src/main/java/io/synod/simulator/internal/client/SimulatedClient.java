package io.synod.simulator.internal.client;

import io.synod.client.internal.core.ClientConfig;
import io.synod.client.internal.core.SessionToken;
import io.synod.codec.frame.CommandEntry;
import io.synod.paxos.Member;
import io.synod.simulator.internal.plan.Addresses;
import io.synod.simulator.internal.plan.ClientFeature;
import io.synod.simulator.internal.plan.Fault;
import io.synod.simulator.internal.plan.SeededRandom;
import io.synod.simulator.internal.plan.SimulationPlan;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.agrona.BitUtil;

/**
 * An application that sends commands and queries in a session. Its process sometimes stops reading,
 * crashes or closes the client. The next process resumes the session by a token, with or without
 * replaying the unanswered commands, and sometimes while its predecessor is still running.
 */
public final class SimulatedClient {
  private static final double SLEEP = 0.004;
  private static final double SLOW_SLEEP = 0.3;
  private static final double CLOSE = 0.05;
  private static final double BURST = 0.2;
  private static final double QUERY = 0.05;
  private static final int MAX_WINDOW_WHILE_ASLEEP = 200;
  private static final long MAX_CLOCK_OFFSET_NS = 1000 * SimulationPlan.MILLISECOND;

  /** The start times of two processes order their epochs only if they differ by this much. */
  private static final long EPOCH_MARGIN_NS = SimulationPlan.MILLISECOND;

  private final ClientEnvironment environment;
  private final SimulationPlan plan;
  private final SeededRandom random;
  private final int number;

  private SessionProcess.Session session;

  /** Null while the application has no client. */
  private SessionProcess process;

  /** The previous process if it is still running, or null. */
  private SessionProcess predecessor;

  private int highestGeneration;
  private long highestStartNs;

  /** The nodes whose endpoints the process was started with. */
  private List<Member> seeds;

  private long quietUntilNs;
  private int budget;
  private boolean keepsSession;

  SimulatedClient(final ClientEnvironment environment, final int number) {
    this.environment = environment;
    this.number = number;

    plan = environment.plan();
    random = environment.random();
    budget = plan.commandsPerClient();
  }

  boolean isConnectedTo(final int node) {
    return process != null && process.core().isConnected() && process.node() == node;
  }

  /** Returns true if the given node is the last one that admitted this client. */
  boolean wasAdmittedBy(final int node) {
    return process != null && process.node() == node;
  }

  public boolean isDone() {
    return budget == 0
        && (process == null || (session.unanswered.isEmpty() && !process.hasPendingQueries()));
  }

  /** Describes what the client waits for. */
  public String describe() {
    return process == null
        ? "has no process"
        : String.format(
            Locale.ROOT,
            "budget=%d unanswered=%s queries=%b node=%d problem=%s",
            budget,
            session.unanswered.keySet(),
            process.hasPendingQueries(),
            process.node(),
            process.core().connectionProblem());
  }

  public void supply(final int commands) {
    budget += commands;
  }

  /**
   * Restarts the process if none of its seeds and none of the servers that it was told of is left.
   */
  void rescue(final Predicate<Member> isLiveMember) {
    if (process != null
        && !process.isStopped()
        && !process.core().isConnected()
        && Stream.concat(seeds.stream(), process.learnedServers().stream())
            .noneMatch(isLiveMember)) {
      restart(0, true);
    }
  }

  void extend(final int commands) {
    budget = SimulationPlan.afterFaults(budget) + commands;
  }

  /** Returns the running process, or null. */
  public SessionProcess process() {
    return process;
  }

  /** Sets whether the application keeps its session open when it has nothing to send. */
  public void keepSession(final boolean value) {
    keepsSession = value;
  }

  /** Offers no new commands until the given time. */
  void quietUntil(final long timeNs) {
    quietUntilNs = timeNs;
  }

  /** Closes the client, which ends its session, if a node has admitted it. */
  void closeAt(final int node) {
    if (isConnectedTo(node) && !process.isStopped()) {
      process.close();
    }
  }

  /** Restarts the process, which then tries the given node first. */
  void moveTo(final int node, final boolean isReplay) {
    restart(node, isReplay);
    process.poll();
  }

  /**
   * Runs one duty cycle of the application. Without faults, its process never sleeps or restarts.
   */
  void doWork(final boolean hasFaults) {
    checkEpochOrder();
    runPredecessor(hasFaults);
    if (process != null && process.isStopped()) {
      process = null;
    }
    if (process == null && budget > 0) {
      openSession(0);
    }
    if (process == null || process.isAsleep()) {
      return;
    }
    if (hasFaults && random.chance(plan.clientRestartRate())) {
      restart(0, random.nextBoolean());
    } else if (isDone() && !keepsSession && random.chance(CLOSE)) {
      environment.note(ClientFeature.SESSION_CLOSED, process.core().isConnected());
      process.close();
      return;
    }
    offerRequests();
    process.poll();
    if (!process.isStopped()) {
      // After a poll, this must succeed only if back pressure has held the command back.
      if (process.maybeWithdraw()) {
        budget++;
      }
      if (hasFaults && random.chance(session.unanswered.isEmpty() ? SLEEP : 2 * SLEEP)) {
        final long maxNs = plan.sessionTimeoutNs() * (random.nextBoolean() ? 1 : 2);
        process.sleep(random.nextLong(maxNs), random.nextInt(MAX_WINDOW_WHILE_ASLEEP));
      } else if (hasFaults && plan.has(Fault.SLOW_CLIENT) && random.chance(SLOW_SLEEP)) {
        // The client reads again before the node evicts it.
        process.sleep(random.nextLong(plan.clientRetryNs() / 2), 0);
      }
    }
  }

  private void offerRequests() {
    process.replay();

    if (budget == 0 || environment.nowNs() < quietUntilNs) {
      return;
    }
    // A burst sends each command in its own message, so that a loss can leave a gap within it.
    final boolean isBurst = random.chance(BURST);
    while (budget > 0 && process.offerNewCommand()) {
      if (!process.maybeWithdraw()) {
        budget--;
      }
      if (isBurst) {
        process.poll();
      } else if (!plan.has(Fault.SLOW_CLIENT) && random.nextBoolean()) {
        break;
      }
    }
    if (environment.queries() != null && random.chance(QUERY)) {
      boolean isOffered = process.offerQuery();
      while (isOffered && random.nextBoolean()) {
        isOffered = process.offerQuery();
      }
    }
  }

  /** Fencing relies on a later process having higher epochs, if its token or clock is later. */
  private void checkEpochOrder() {
    if (predecessor != null
        && process != null
        && !session.hasUnorderedEpochs
        && !predecessor.connector().precedes(process.connector())) {
      throw process.failure("a replaced client uses a higher epoch than its successor:");
    }
  }

  /** The predecessor does not know that it has been replaced, and keeps sending commands. */
  private void runPredecessor(final boolean hasFaults) {
    if (predecessor == null || predecessor.isStopped() || predecessor.isAsleep()) {
      return;
    }
    if (hasFaults && random.chance(CLOSE / 5)) {
      predecessor.close();
      return;
    }
    if (hasFaults) {
      predecessor.offerNewCommand();
    }
    predecessor.poll();
  }

  private void openSession(final int firstNode) {
    stopPredecessor();
    session = new SessionProcess.Session();
    highestGeneration = 0;
    start(null, false, firstNode);
  }

  private void restart(final int firstNode, final boolean isReplay) {
    final boolean canResume = !process.isStopped() && !session.tokens.isEmpty();
    process.onSuccessor();
    if (isReplay || session.owner == process) {
      stopPredecessor();
    }
    if (canResume && !isReplay && session.owner == process && random.nextInt(4) > 0) {
      predecessor = process;
    } else if (canResume && random.nextInt(8) == 0) {
      process.close();
    } else if (canResume && random.nextInt(4) == 0) {
      process.detach();
    } else {
      process.kill();
    }
    if (canResume) {
      // An application may have saved only an older token.
      final List<SessionToken> tokens = session.tokens;
      final int index = random.nextBoolean() ? tokens.size() - 1 : random.nextInt(tokens.size());
      start(tokens.get(index), isReplay, firstNode);
    } else {
      openSession(firstNode);
    }
  }

  private void stopPredecessor() {
    if (predecessor != null) {
      predecessor.kill();
      predecessor = null;
    }
  }

  private void start(final SessionToken token, final boolean isReplay, final int firstNode) {
    final long clockOffsetNs = random.nextInt(4) == 0 ? -random.nextLong(MAX_CLOCK_OFFSET_NS) : 0;
    if (token != null) {
      noteEpochOrder(token.generation() + 1, environment.nowNs() + clockOffsetNs);
    }
    final long timeoutNs = plan.clientRetryNs();
    final int minBufferLength =
        Math.max(2, plan.clientWindow() / 4)
            * CommandEntry.lengthOf(SimulationPlan.MAX_COMMAND_LENGTH);
    final ClientConfig config =
        new ClientConfig(
            Addresses.CLUSTER_ID,
            drawEndpoints(firstNode),
            SimulationPlan.MAX_COMMAND_LENGTH,
            BitUtil.findNextPositivePowerOfTwo(plan.clientWindow()) << random.nextInt(2),
            minBufferLength << random.nextInt(3),
            timeoutNs / 4,
            plan.sessionTimeoutNs() / 3,
            timeoutNs,
            plan.clientRetryNs(),
            environment.principals().statedName(number),
            token,
            isReplay ? session.firstUnanswered() : 0,
            false,
            true);
    process = new SessionProcess(environment, number, session, isReplay);
    process.start(config, process, process, clockOffsetNs);
  }

  /** A process's epochs follow from its generation and then from its wall clock at the start. */
  private void noteEpochOrder(final int generation, final long startNs) {
    if (generation > highestGeneration
        || (generation == highestGeneration && startNs > highestStartNs + EPOCH_MARGIN_NS)) {
      highestGeneration = generation;
      highestStartNs = startNs;
    } else {
      session.hasUnorderedEpochs = true;
    }
  }

  /** Some clients know the nodes by other names than redirects do, or also know other members. */
  private List<String> drawEndpoints(final int firstNode) {
    final boolean knowsAll = random.nextInt(8) == 0;
    final List<Integer> nodes =
        new ArrayList<>(environment.nodes(member -> knowsAll || SimulationPlan.serves(member)));
    final int first = firstNode == 0 ? random.nextInt(nodes.size()) : nodes.indexOf(firstNode);
    Collections.rotate(nodes, -first);
    seeds = nodes.stream().map(environment.cluster().configuration()::member).toList();
    final String host = random.nextInt(8) == 0 ? "localhost" : Addresses.HOST;
    return nodes.stream().map(node -> host + ":" + environment.contexts().port(node)).toList();
  }
}
