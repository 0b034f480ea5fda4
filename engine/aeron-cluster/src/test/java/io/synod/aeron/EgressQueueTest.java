package io.synod.aeron;

import static io.synod.aeron.AuctionHouse.text;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.aeron.internal.EgressQueue;
import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import java.util.List;
import org.junit.jupiter.api.Test;

class EgressQueueTest {
  @Test
  void shouldReportAnEmptyReplyOnlyIfItsCommandHasSeenAFailover() {
    final Inbox inbox = new Inbox();
    final ClientContext context = new ClientContext().clusterId(1).ingressEndpoints("127.0.0.1:1");
    try (SynodClient client = SynodClient.connect(context)) {
      final EgressQueue queue = new EgressQueue(inbox, () -> client);
      queue.onConnected(1, 1);
      queue.onReply(0, 1, text(""), 0, 0);
      queue.onConnected(2, 2);
      queue.onReply(client.nextSequence() - 1, 1, text(""), 0, 0);
      queue.onReply(client.nextSequence(), 1, text(""), 0, 0);

      assertEquals(2, queue.deliver());
    }
    assertEquals(1, inbox.newLeaders);
    assertEquals(List.of("ERROR 0"), inbox.events.stream().map(e -> e.substring(0, 7)).toList());
  }
}
