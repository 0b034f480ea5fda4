package io.synod.server.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.server.internal.statemachine.QueryQuarantine.Verdict;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Node 1 runs the queries, and its announcements reach node 2 at once. */
class QueryQuarantineTest {
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);
  private static final long CLIENT = 10;
  private static final long QUERY = 20;
  private static final long OTHER = 30;

  private long nowNs;
  private final QueryQuarantine peer =
      new QueryQuarantine(2, 5 * SECOND, () -> nowNs, null, new AmpleReserve());
  private final QueryQuarantine node =
      new QueryQuarantine(
          1, 5 * SECOND, () -> nowNs, query -> peer.onAnnounced(query, 1), new AmpleReserve());

  @Test
  void shouldNotReviveAQuarantineByRepeatingItsEnd() {
    run(QUERY, 1, false);
    nowNs += 10 * SECOND;

    node.doWork();

    assertEquals(Verdict.RUN, peer.begin(CLIENT, QUERY));
  }

  @Test
  void shouldNotForgetAFailureBecauseOfTheNextQuery() {
    run(QUERY, 3, true);
    node.begin(OTHER, OTHER);
    node.end(false);

    node.doWork();

    assertEquals(Verdict.WAIT, peer.begin(OTHER, QUERY));
    assertEquals(Verdict.WAIT, peer.begin(CLIENT, OTHER));
    assertEquals(Verdict.RUN, peer.begin(OTHER, OTHER));
  }

  @Test
  void shouldNotCountTheTimeAfterAQueryAgainstIt() {
    run(QUERY, 3, false);
    nowNs += 3 * SECOND;

    node.doWork();

    assertEquals(Verdict.RUN, peer.begin(CLIENT, QUERY));
  }

  @Test
  void shouldKeepAQuarantineAfterAnotherSlowQueryHasSucceeded() {
    run(QUERY, 8, true);
    node.begin(OTHER, OTHER);
    node.onSlowQuery(SECOND, false);
    node.end(false);

    assertEquals(Verdict.REJECT, peer.begin(CLIENT, QUERY));
  }

  private void run(final long query, final int seconds, final boolean fails) {
    assertEquals(Verdict.RUN, node.begin(CLIENT, query));
    nowNs += seconds * SECOND;
    node.onSlowQuery(seconds * SECOND, true);
    node.end(fails);
  }
}
