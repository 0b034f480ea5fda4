package io.synod.verification.modelcheck;

import io.synod.codec.internal.loss.ProbeTimer;
import io.synod.paxos.internal.Ballot;
import io.synod.paxos.internal.Configuration;
import io.synod.paxos.internal.ElectionTimes;
import io.synod.paxos.internal.Member;
import io.synod.paxos.internal.PeerSender;
import io.synod.paxos.internal.Replica;
import io.synod.paxos.internal.ReplicaCounts;
import io.synod.paxos.internal.ReplicaListener;
import io.synod.paxos.internal.ReplicaSettings;
import io.synod.paxos.internal.ReplicaTracer;
import io.synod.paxos.internal.ValueView;
import io.synod.paxos.internal.VoteRanges;
import io.synod.paxos.internal.VoteStore;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.agrona.DirectBuffer;

/**
 * Hashes a replica to 128 bits by walking its fields with reflection. Replicas with the same digest
 * behave identically from then on.
 *
 * <p>The digest omits counters, state that only election timeouts and tail-loss probes read
 * (neither becomes due here), scratch buffers, the state of inactive roles, whatever follows from
 * the configurations, and state that matters only for corrupt records or upstreams. Everything else
 * is included. A field of an unknown type is an error, so that new state cannot be overlooked.
 */
final class CoreDigest {
  private static final List<Class<?>> LEFT_OUT_TYPES =
      List.of(
          ReplicaCounts.class,
          ElectionTimes.class,
          ProbeTimer.class,
          ReplicaSettings.class,
          Configuration.class,
          Member.class,
          ValueView.class,
          PeerSender.class,
          ReplicaListener.class,
          ReplicaTracer.class,
          VoteStore.class,
          RandomGenerator.class,
          DirectBuffer.class);

  /** The fields, by class, that have no effect if no election times out. */
  private static final Map<String, Set<String>> LEFT_OUT_FIELDS =
      Map.of(
          "Replica", Set.of("nowNs", "heldAtLastCycle", "earlyBallot", "earlyAttempt"),
          "Candidate", Set.of("startedNs", "position", "lateNs", "timeoutNs", "hasTimedOut"),
          "LeadershipTransfer", Set.of("startedNs"),
          "Leader",
              Set.of(
                  "progressNs",
                  "syncAllowanceNs",
                  "heldAtLastProgress",
                  "lengths",
                  "inFlightBytes"),
          "FetchWindow", Set.of("first", "last"),
          "Progress", Set.of("heardNs", "sorted", "votes"));

  private final Map<Class<?>, Map<String, Field>> fields = new HashMap<>();
  private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
  private final boolean isClockFrozen;
  private Digest digest;
  private long durable;
  private long promised;
  private long chosenThrough;
  private long nowNs;
  private boolean hasChanged;

  /**
   * Creates a digester.
   *
   * @param isClockFrozen true if no clock ever advances, so that retries never become due.
   */
  CoreDigest(final boolean isClockFrozen) {
    this.isClockFrozen = isClockFrozen;
  }

  void add(final Replica replica, final VoteStore disk, final Digest to) {
    digest = to;
    durable = disk.durablePosition();
    promised = disk.promised();
    chosenThrough = replica.chosenThrough();
    nowNs = number(replica, "nowNs");
    hasChanged = replica.latestConfiguration().number() > 1;
    seen.clear();
    digest.add(replica.configuration()).add(replica.latestConfiguration());
    final long earlyBallot = number(replica, "earlyBallot");
    if (Ballot.configuration(earlyBallot) > replica.configuration().number()) {
      digest.add(earlyBallot).add(number(replica, "earlyAttempt"));
    }
    object(replica);
  }

  private void object(final Object object) {
    if (!seen.add(object)) {
      return;
    }
    switch (object.getClass().getSimpleName()) {
      case "Candidate" -> candidate(object);
      case "Leader" -> leader(object);
      case "Follower" -> follower(object);
      case "Acceptor" -> acceptor(object);
      case "Promises" -> promises(object);
      case "ReproposalPlan" -> reproposals(object);
      case "DurableProgress" -> durableProgress(object);
      case "CatchUpServer" -> catchUpServer(object);
      case "ConfigurationGossip" -> gossip(object);
      case "Election" -> {
        digest.add(Math.max(promised, number(object, "highestSeen")));
        // The only acceptor of a configuration campaigns without a timeout.
        digest.add(number(object, "deadlineNs") <= nowNs ? 1 : 0);
      }
      case "Learner" -> learner(object);
      case "Log" -> {
        position(object, "lastPosition");
        value(of(object, "records"));
        digest.add(number(object, "chosenThrough")).add(number(object, "firstFaulty"));
      }
      default -> all(object);
    }
  }

  private void all(final Object object) {
    final Set<String> skipped =
        LEFT_OUT_FIELDS.getOrDefault(object.getClass().getSimpleName(), Set.of());
    for (final Field field : fieldsOf(object.getClass()).values()) {
      if (!skipped.contains(field.getName())) {
        value(read(field, object));
      }
    }
  }

  private void value(final Object value) {
    if (value instanceof Number number) {
      digest.add(number.longValue());
    } else if (value instanceof Boolean truth) {
      digest.add(truth ? 1 : 0);
    } else if (value instanceof VoteRanges ranges) {
      digest.add(ranges);
    } else if (value instanceof BitSet bits) {
      bits.stream().forEach(digest::add);
      digest.add(-1);
    } else if (value.getClass().isArray()) {
      digest.add(Array.getLength(value));
      for (int i = 0; i < Array.getLength(value); i++) {
        value(Array.get(value, i));
      }
    } else if (value.getClass().getPackageName().equals(Replica.class.getPackageName())) {
      object(value);
    } else {
      throw new IllegalStateException("cannot digest a field of type " + value.getClass());
    }
  }

  private void candidate(final Object candidate) {
    if (truth(candidate, "active")) {
      position(candidate, "position");
      all(candidate);
    } else {
      digest.add(0);
    }
  }

  /**
   * Adds a store position relative to the durable position. All positions that are already durable
   * are equivalent.
   */
  private void position(final Object object, final String name) {
    digest.add(Math.max(0, number(object, name) - durable));
  }

  /**
   * The rate limit is omitted. It only suppresses a message that was sent before, and such a
   * message stays in the network.
   */
  private void gossip(final Object gossip) {
    if (!isClockFrozen && hasChanged) {
      value(of(gossip, "isAnnouncing"));
      value(of(gossip, "announcedNs"));
    }
  }

  private void learner(final Object learner) {
    digest.add(number(learner, "ballot")).add(number(learner, "base"));
    digest.add(Math.max(chosenThrough, number(learner, "announced")));
    digest.add(number(learner, "applied"));
    if (!isClockFrozen) {
      for (final String name :
          List.of("missing", "waitingSinceNs", "source", "rangeSource", "window")) {
        value(of(learner, name));
      }
    }
  }

  /**
   * An inactive leader contributes only the members' incarnations and the successor for its change,
   * because it resets everything else when it starts again.
   */
  private void leader(final Object leader) {
    if (truth(leader, "active")) {
      all(leader);
    } else {
      value(of(of(leader, "progress"), "incarnations"));
      final long change = number(leader, "changeInstance");
      if (change != 0 && change == number(leader, "chosenThrough")) {
        digest.add(change).add(number(leader, "successor"));
      }
    }
  }

  private void follower(final Object follower) {
    final long ballot = number(follower, "ballot");
    digest.add(ballot);
    if (ballot != 0) {
      for (final String name :
          List.of("leader", "firstInstanceOfBallot", "sequence", "answeredSequence")) {
        value(of(follower, name));
      }
      digest.add(number(follower, "answered"));
      object(of(follower, "progress"));
      if (!isClockFrozen) {
        for (final String name :
            List.of(
                "leaderLastInstance", "leaderChosen", "missingSinceNs", "missingFrom", "resends")) {
          value(of(follower, name));
        }
      }
    }
  }

  /**
   * A Prepare below the promise is rejected, so the acceptor's last answer in such a ballot has no
   * effect.
   */
  private void acceptor(final Object acceptor) {
    final long ballot = number(acceptor, "ballot");
    digest.add(ballot < promised ? 0 : ballot);
    digest.add(ballot < promised ? 0 : number(acceptor, "attempt"));
    if (truth(acceptor, "pending")) {
      position(acceptor, "position");
      digest.add(ballot).add(number(acceptor, "attempt")).add(number(acceptor, "candidate"));
      digest.add(number(acceptor, "pagesSent"));
    }
  }

  private void promises(final Object promises) {
    final BitSet[] held = (BitSet[]) of(promises, "pagesHeld");
    for (int i = 0; i < held.length; i++) {
      value(held[i]);
      if (!held[i].isEmpty()) {
        for (final String name :
            List.of(
                "ranges", "incarnations", "chosenThrough", "attempts", "pageCounts", "complete")) {
          value(Array.get(of(promises, name), i));
        }
      }
    }
  }

  private void reproposals(final Object reproposals) {
    final int size = (int) number(reproposals, "size");
    digest.add(size).add(number(reproposals, "cursor"));
    for (int i = 0; i < size; i++) {
      for (final String name : List.of("lasts", "ballots", "holders")) {
        value(Array.get(of(reproposals, name), i));
      }
    }
  }

  private void durableProgress(final Object progress) {
    final long[] positions = (long[]) of(progress, "positions");
    final long[] throughs = (long[]) of(progress, "throughs");
    final int head = (int) number(progress, "head");
    final int count = (int) number(progress, "count");
    digest.add(count).add(number(progress, "written")).add(number(progress, "durable"));
    for (int i = head; i < head + count; i++) {
      digest
          .add(Math.max(0, positions[i % positions.length] - durable))
          .add(throughs[i % throughs.length]);
    }
  }

  /** All completed requests are equivalent, whatever range they covered. */
  private void catchUpServer(final Object server) {
    for (final String name : List.of("resend", "chosen", "votes")) {
      final long[] next = (long[]) of(server, name + "Next");
      final long[] last = (long[]) of(server, name + "Last");
      for (int i = 0; i < next.length; i++) {
        final boolean owed = next[i] <= last[i];
        digest.add(owed ? next[i] : 0).add(owed ? last[i] : 0);
        if (owed && name.equals("votes")) {
          value(Array.get(of(server, "votesBallot"), i));
        }
      }
    }
  }

  private boolean truth(final Object object, final String name) {
    return (boolean) of(object, name);
  }

  private long number(final Object object, final String name) {
    return ((Number) of(object, name)).longValue();
  }

  private Object of(final Object object, final String name) {
    final Field field = fieldsOf(object.getClass()).get(name);
    if (field == null) {
      throw new IllegalStateException("no field " + name + " in " + object.getClass());
    }
    return read(field, object);
  }

  private Map<String, Field> fieldsOf(final Class<?> type) {
    return fields.computeIfAbsent(type, CoreDigest::findFields);
  }

  private static Map<String, Field> findFields(final Class<?> type) {
    final Map<String, Field> found = new LinkedHashMap<>();
    for (final Field field : type.getDeclaredFields()) {
      final boolean matters =
          !Modifier.isStatic(field.getModifiers())
              && LEFT_OUT_TYPES.stream().noneMatch(each -> each.isAssignableFrom(field.getType()));
      if (matters) {
        field.setAccessible(true);
        found.put(field.getName(), field);
      }
    }
    final Set<String> skipped = LEFT_OUT_FIELDS.getOrDefault(type.getSimpleName(), Set.of());
    if (!found.keySet().containsAll(skipped)) {
      throw new IllegalStateException("some of " + skipped + " are not fields of " + type);
    }
    return found;
  }

  private static Object read(final Field field, final Object object) {
    try {
      return field.get(object);
    } catch (final IllegalAccessException ex) {
      throw new IllegalStateException("cannot read " + field, ex);
    }
  }
}
