package io.synod.verification.modelcheck;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.paxos.internal.Configuration;
import io.synod.paxos.internal.PeerHandler;
import io.synod.paxos.internal.PeerSender;
import io.synod.paxos.internal.Quorums;
import io.synod.paxos.internal.Replica;
import io.synod.paxos.internal.VoteRanges;
import io.synod.paxos.internal.VoteStore;
import io.synod.simulator.internal.report.SequenceDiagram;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.List;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Each test breaks one Paxos rule through the {@link Hooks} around the real replica. The model
 * checker must find the violation.
 */
@Tag("slow")
@Tag("models")
class BrokenRulesTest {
  /** Intercepts a call to the wrapped object. Returning {@link #PASS} lets the call through. */
  private interface Instead {
    Object call(String name, Object[] args);
  }

  private static final Object PASS = new Object();
  private static final long MAX_STATES = 3_000_000;

  @Test
  void shouldFindThatPromisesAreSentBeforeTheyAreDurable() {
    final Hooks hooks =
        stores((store, name, args) -> name.equals("durablePosition") ? all() : PASS);
    check(hooks, StepGranularity.SYNC_APART, 1, 0, 1, "sent a promise that is not durable");
  }

  @Test
  void shouldFindThatVotesCountBeforeTheyAreDurable() {
    // The promise is synced at once, but later records are not.
    final Hooks hooks =
        stores(
            (store, name, args) -> {
              if (name.equals("promise")) {
                final long position = store.promise((long) args[0]);
                ((Disk) store).sync();
                return position;
              }
              return name.equals("durablePosition") ? all() : PASS;
            });
    check(
        hooks,
        StepGranularity.SYNC_APART,
        1,
        0,
        1,
        "considered chosen without",
        "accepted without");
  }

  @Test
  void shouldFindThatAPromiseIsForgottenInACrash() {
    final Hooks hooks =
        stores(
            (store, name, args) ->
                name.equals("promised") ? ((Disk) store).entries().size() == 1 ? 0L : PASS : PASS);
    check(hooks, StepGranularity.WHOLE, 2, 0, 1, "would break a promise", "two values");
  }

  @Test
  void shouldFindThatPromisesLeaveTheVotesOut() {
    final Hooks hooks =
        new Hooks() {
          @Override
          public PeerSender peers(final int node, final PeerSender peers) {
            return wrap(
                PeerSender.class,
                peers,
                (name, args) ->
                    name.equals("promise")
                        ? peers.promise(
                            (int) args[0],
                            (long) args[1],
                            (int) args[2],
                            (long) args[3],
                            0,
                            1,
                            new VoteRanges(),
                            0,
                            0)
                        : PASS);
          }
        };
    check(hooks, StepGranularity.WHOLE, 2, 0, 0, "two values chosen");
  }

  @Test
  @Tag("core")
  void shouldFindQuorumsThatDoNotIntersect() {
    final Hooks hooks =
        new Hooks() {
          @Override
          public Configuration configuration(final int node, final Configuration configuration) {
            return node == 2
                ? new Configuration(1, configuration.members(), new Quorums(3, 1, 3))
                : configuration;
          }
        };
    check(hooks, StepGranularity.WHOLE, 2, 0, 0, "two values chosen");
  }

  @Test
  void shouldFindThatAnAcceptOfALowerBallotIsVotedForInTheHigher() {
    final Hooks hooks =
        handlers(
            (replica, name, args) -> {
              if (name.equals("onAccept") && (long) args[1] < replica.ballot()) {
                args[1] = replica.ballot();
                args[0] = (int) (replica.ballot() & 0xFFFF);
              }
              return PASS;
            });
    check(hooks, StepGranularity.WHOLE, 2, 0, 0, "two values");
  }

  @Test
  void shouldFindThatVotesOfALowerBallotCountInTheHigher() {
    final Hooks hooks =
        handlers(
            (replica, name, args) -> {
              if (name.equals("onAccepted") && (long) args[2] < replica.ballot()) {
                args[2] = replica.ballot();
              }
              return PASS;
            });
    check(hooks, StepGranularity.WHOLE, 2, 0, 1, "considered chosen without");
  }

  @Test
  void shouldFindThatAStalePromiseIsCounted() {
    final Hooks hooks =
        handlers(
            (replica, name, args) -> {
              if (name.equals("onPromise")) {
                args[2] = replica.ballot();
              }
              return PASS;
            });
    check(hooks, StepGranularity.WHOLE, 3, 0, 0, "two values chosen");
  }

  @Test
  void shouldFindAnOverstatedAcknowledgement() {
    final Hooks hooks =
        handlers(
            (replica, name, args) -> {
              if (name.equals("onAccepted")) {
                args[3] = (long) args[3] + 1;
              }
              return PASS;
            });
    check(hooks, StepGranularity.WHOLE, 1, 1, 0, "considered chosen without");
  }

  @Test
  void shouldFindAVoteThatIsServedAsChosen() {
    final Hooks hooks =
        new Hooks() {
          @Override
          public PeerSender peers(final int node, final PeerSender peers) {
            return wrap(
                PeerSender.class,
                peers,
                (name, args) ->
                    name.equals("accept")
                            && !peers.learn(
                                3 - node / 2 * 2,
                                (long) args[2],
                                (long) args[0],
                                (DirectBuffer) args[4],
                                (int) args[5],
                                (int) args[6])
                        ? false
                        : PASS);
          }
        };
    check(hooks, StepGranularity.WHOLE, 1, 0, 0, "served a value that is not chosen");
  }

  private static void check(
      final Hooks hooks,
      final StepGranularity granularity,
      final int campaigns,
      final int proposals,
      final int crashes,
      final String... rules) {
    final Result result =
        new ModelChecker(
                new Bounds(3, 2, campaigns, proposals, crashes, 0, granularity, MAX_STATES), hooks)
            .run();
    assertFalse(result.complete());
    final Violation violation = result.violation();
    assertNotNull(violation, result.toString());
    final String text = violation.render(SequenceDiagram.Format.TEXT);
    assertTrue(List.of(rules).stream().anyMatch(violation.rule()::contains), text);
    assertTrue(violation.length() > 0, text);
  }

  private static long all() {
    return Long.MAX_VALUE;
  }

  private interface OnStore {
    Object call(VoteStore store, String name, Object[] args);
  }

  private static Hooks stores(final OnStore instead) {
    return new Hooks() {
      @Override
      public VoteStore store(final int node, final VoteStore store) {
        return wrap(VoteStore.class, store, (name, args) -> instead.call(store, name, args));
      }
    };
  }

  private interface OnHandler {
    Object call(Replica replica, String name, Object[] args);
  }

  private static Hooks handlers(final OnHandler instead) {
    return new Hooks() {
      @Override
      public PeerHandler handler(final int node, final PeerHandler handler) {
        return wrap(
            PeerHandler.class,
            handler,
            (name, args) -> instead.call((Replica) handler, name, args));
      }
    };
  }

  private static <T> T wrap(final Class<T> type, final T wrapped, final Instead instead) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, args) -> {
              final Object answer = instead.call(method.getName(), args);
              if (answer != PASS) {
                return answer;
              }
              try {
                return method.invoke(wrapped, args);
              } catch (final InvocationTargetException ex) {
                throw ex.getCause();
              }
            }));
  }
}
