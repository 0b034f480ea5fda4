package io.synod.bench.jmh;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.server.internal.peers.wire.MessageKind;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class CommitBenchmarkTest {
  @Test
  void shouldCommitWithOneAcceptForEachFollowerAndNoTimer() throws IOException {
    final CommitBenchmark benchmark = new CommitBenchmark();
    benchmark.store = "memory";
    benchmark.open();
    try {
      final long first = benchmark.commit();
      assertEquals(first + 1, benchmark.commit());
      assertEquals(4, benchmark.received(MessageKind.ACCEPT));
    } finally {
      benchmark.close();
    }
  }
}
