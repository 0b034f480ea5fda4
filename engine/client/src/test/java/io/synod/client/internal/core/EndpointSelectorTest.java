package io.synod.client.internal.core;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the choice of nodes, mostly by a thousand clients that share a driver. */
class EndpointSelectorTest {
  private static final int CLIENTS = 1000;
  private static final long SUSPICION_NS = 150;

  private final LeaderHintCache search = new LeaderHintCache();
  private final List<EndpointSelector> clients =
      Stream.generate(
              () -> new EndpointSelector(List.of("a", "b", "c"), List.of(), search, SUSPICION_NS))
          .limit(CLIENTS)
          .toList();

  @Test
  void shouldLimitHowManyClientsSearchAtOnce() {
    assertEquals(List.of("a", "b", "c"), asked(0).subList(0, 3));
    assertEquals(List.of(), asked(LeaderHintCache.INTERVAL_NS - 1));
    assertEquals(LeaderHintCache.MAX_ROUTES, asked(LeaderHintCache.INTERVAL_NS).size());
  }

  @Test
  void shouldDirectAllClientsToTheLeaderWhileTheHintIsFresh() {
    clients.get(0).onLeaderHeard("c", 0);

    assertEquals(Collections.nCopies(CLIENTS, "c"), asked(SUSPICION_NS));
    assertEquals(LeaderHintCache.MAX_ROUTES, asked(SUSPICION_NS + 1).size());
  }

  @Test
  void shouldLetOneClientKeepStandbyLinksUntilItFallsSilent() {
    clients.forEach(each -> each.onAdmitted("c", 1, 0));

    assertEquals(
        clients.subList(0, 1), clients.stream().filter(EndpointSelector::isScout).toList());
    assertEquals("a", clients.get(0).next(false, 0));

    clients.get(1).onLeaderHeard("c", 10 * SUSPICION_NS);
    clients.forEach(each -> each.onLeaderHeard("c", 10 * SUSPICION_NS));
    assertEquals(
        clients.subList(1, 2), clients.stream().filter(EndpointSelector::isScout).toList());
  }

  @Test
  void shouldFollowTheFirstClientThatANewerLeaderAdmits() {
    clients.forEach(each -> each.onAdmitted("c", 1, 0));
    assertFalse(clients.get(1).isLeaderSuperseded());

    clients.get(0).onAdmitted("a", 2, 1);
    assertFalse(clients.get(0).isLeaderSuperseded());
    assertTrue(clients.get(1).isLeaderSuperseded());
    assertEquals("a", clients.get(1).next(true, 1));

    clients.get(1).onAdmitted("a", 2, 2);
    assertFalse(clients.get(1).isLeaderSuperseded());
  }

  @Test
  void shouldAdoptOnlyNewerMembersAndKeepTheSeedsAsAFallback() {
    final EndpointSelector selector = new EndpointSelector(List.of("a", "b"), List.of(), null, 0);
    assertTrue(selector.onEndpoints(new Endpoints(1, 3, "b", List.of("c", "b", "d"), 2), false));
    assertFalse(selector.onEndpoints(new Endpoints(1, 3, "a", List.of("x"), 1), false));
    assertFalse(selector.onEndpoints(new Endpoints(1, 2, "a", List.of("x"), 1), false));
    selector.onSilent("a");
    selector.onSilent("c");

    assertEquals(List.of("b", "c", "d"), selector.current());
    assertEquals(List.of("b", "c", "d", "a"), next(selector, true));
    assertEquals(List.of("b", "c", "b", "c"), next(selector, false));

    assertTrue(selector.onEndpoints(new Endpoints(1, 4, "c", List.of("c"), 1), true));
    assertEquals(List.of("a", "b", "c"), selector.current(), "the seeds may be port mappings");

    final List<String> before = selector.current();
    assertTrue(selector.onEndpoints(new Endpoints(1, 5, "c", List.of("c"), 1), true));
    assertSame(before, selector.current(), "comparing two equal lists would allocate");
  }

  private static List<String> next(final EndpointSelector selector, final boolean isSearching) {
    return Stream.generate(() -> selector.next(isSearching, 0)).limit(4).toList();
  }

  private List<String> asked(final long nowNs) {
    return clients.stream().map(each -> each.next(true, nowNs)).filter(Objects::nonNull).toList();
  }
}
