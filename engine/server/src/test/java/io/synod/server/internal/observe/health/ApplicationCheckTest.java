package io.synod.server.internal.observe.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.codec.peer.Durability;
import io.synod.paxos.Configuration;
import io.synod.server.internal.peers.wire.MessageKind;
import io.synod.server.internal.peers.wire.PeerEncoder;
import io.synod.server.internal.peers.wire.PeerOutput;
import io.synod.server.internal.peers.wire.PeerStream;
import io.synod.server.internal.peers.wire.WireConfig;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class ApplicationCheckTest implements PeerOutput {
  private static final Configuration MEMBERS = Configuration.servers(1, 2, 3);
  private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

  private final List<Integer> receivers = new ArrayList<>();
  private final List<String> log = new ArrayList<>();
  private final ApplicationCheck check =
      new ApplicationCheck(
          "ledger",
          MEMBERS,
          1,
          new PeerEncoder(new WireConfig(7, MEMBERS, 1, Durability.REPLICATED, 1024), 1, this),
          log::add);

  @Test
  void shouldSendTheNameToEachPeerOnceASecond() {
    check.doSlowWork(0);
    check.doSlowWork(SECOND - 1);
    assertEquals(List.of(2, 3), receivers);
    check.doSlowWork(SECOND);
    assertEquals(List.of(2, 3, 2, 3), receivers);
  }

  @Test
  void shouldLogAMismatchOnceAndWarnUntilThePeerIsSilent() {
    for (int second = 0; second < 30; second++) {
      check.doSlowWork(second * SECOND);
      check.onForeignHello("to\ndo", 3);
    }
    assertEquals(1, log.size());
    assertTrue(log.get(0).startsWith("node 3 runs application to?do, but this node runs ledger"));
    assertEquals(log, check.warnings());
    check.doSlowWork(40 * SECOND);
    assertEquals(List.of(), check.warnings());
  }

  @Test
  void shouldNotBlameTheApplicationIfOtherSettingsDiffer() {
    check.onForeignHello("ledger", 2);
    assertEquals(List.of(), log);
    assertEquals(List.of(), check.warnings());
  }

  @Override
  public int tryClaim(
      final int to, final PeerStream stream, final int headLength, final int valueLength) {
    receivers.add(to);
    return 0;
  }

  @Override
  public MutableDirectBuffer claimedBuffer() {
    return new UnsafeBuffer(new byte[MessageKind.HELLO.headLength()]);
  }

  @Override
  public boolean commit(
      final MessageKind kind, final DirectBuffer value, final int offset, final int length) {
    return true;
  }
}
