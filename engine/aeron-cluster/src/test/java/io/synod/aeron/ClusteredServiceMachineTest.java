package io.synod.aeron;

import static io.aeron.cluster.client.AeronCluster.SESSION_HEADER_LENGTH;
import static io.synod.aeron.AuctionHouse.text;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.ImageFragmentAssembler;
import io.aeron.Publication;
import io.aeron.cluster.client.ClusterException;
import io.aeron.cluster.service.ClientSession;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.BufferClaim;
import io.aeron.logbuffer.FragmentHandler;
import io.synod.api.EventContext;
import io.synod.api.Lifecycle;
import io.synod.api.LocalNode;
import io.synod.api.StateMachineException;
import io.synod.server.internal.node.startup.RestoreSource;
import io.synod.server.internal.statemachine.SnapshotBytes;
import io.synod.server.internal.statemachine.SystemState;
import io.synod.server.internal.storage.snapshot.SnapshotDirectory;
import io.synod.server.internal.storage.snapshot.SnapshotMetadata;
import io.synod.simulator.internal.check.ForwardingContext;
import io.synod.testkit.StateMachineHarness;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Method;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the API that a service sees, on one node of the test kit. */
class ClusteredServiceMachineTest {
  private final ScriptedService service = new ScriptedService();
  private final StateMachineHarness<ClusteredServiceMachine<ScriptedService>> harness =
      StateMachineHarness.of(() -> ClusteredServiceMachine.of(() -> service));
  private final long session = harness.openSession("ann");

  @Test
  void shouldMakeTheCallsOfAContainerInItsOrder() {
    harness.snapshotRoundTrip();
    harness.expireSession(session);

    assertEquals(
        List.of(
            "start FOLLOWER sessions=0",
            "LEADER LEADER 1",
            "term 0 leader=1 MILLISECONDS",
            "open 3",
            "start FOLLOWER sessions=1",
            "terminate",
            "LEADER LEADER 1",
            "term 1 leader=1 MILLISECONDS",
            "close TIMEOUT"),
        service.calls);
  }

  @Test
  void shouldReplyWithTheFirstMessageToTheSenderAndPushTheOthers() {
    final long other = harness.openSession("bob");
    final BufferClaim first = new BufferClaim();
    final BufferClaim aborted = new BufferClaim();

    final String reply =
        run(
            sender -> {
              service.cluster.getClientSession(other).offer(text("a"), 0, 1);
              sender.offer(text(""), 0, 0);
              sender.tryClaim(1, first);
              sender.tryClaim(5, aborted);
              aborted.abort();
              first.buffer().putByte(first.offset() + SESSION_HEADER_LENGTH, (byte) 'b');
              first.commit();
              sender.offer(text("-c-"), 1, 1);
            });

    assertEquals("b", reply);
    assertEquals(List.of("", "c"), harness.pushes(session).stream().map(this::string).toList());
    assertEquals(List.of("a"), harness.pushes(other).stream().map(this::string).toList());
  }

  @Test
  void shouldDeliverTimersOwnMessagesAndClosesInOrder() {
    service.calls.clear();
    run(
        sender -> {
          service.cluster.scheduleTimer(1, service.cluster.time() + 5000);
          service.cluster.scheduleTimer(2, service.cluster.time() + 1000);
          service.cluster.scheduleTimer(3, service.cluster.time() + 1000);
          service.cluster.cancelTimer(3);
          service.cluster.offer(text("x"), 0, 1);
          sender.close();
          assertTrue(sender.isClosing());
          service.cluster.offer(text("y"), 0, 1);
        });
    harness.advanceTime(Duration.ofMillis(4999));

    assertEquals(List.of("own x", "own y", "close SERVICE_ACTION", "timer 2"), service.calls);
    assertEquals(1, harness.timerCount());
  }

  @Test
  void shouldFireOverdueTimersInTheOrderOfTheirRequests() {
    service.calls.clear();
    run(sender -> List.of(3, 1, 2).forEach(id -> service.cluster.scheduleTimer(id, 0)));

    assertEquals(List.of("timer 3", "timer 1", "timer 2"), service.calls);
  }

  @Test
  void shouldTellOnlyOfAClosedSessionThatItIsNotConnected() {
    final long other = harness.openSession("bob");
    final ClientSession closed = service.cluster.getClientSession(other);
    harness.closeSession(other);

    run(sender -> assertEquals(Publication.NOT_CONNECTED, closed.offer(text("a"), 0, 1)));
    assertNull(service.cluster.getClientSession(other));
    assertThrows(ClusterException.class, () -> service.cluster.closeClientSession(other));
  }

  @Test
  void shouldRefuseOutputOutsideOfTheCallbacksOfTheLog() {
    run(
        sender ->
            CompletableFuture.runAsync(
                    () -> assertThrows(ClusterException.class, () -> sender.offer(text("a"), 0, 1)))
                .join());
    service.inBackground = () -> service.cluster.scheduleTimer(1, 1);

    final Throwable thrown = assertThrows(StateMachineException.class, () -> run(sender -> {}));
    assertTrue(thrown.getCause().getMessage().contains("scheduleTimer"), thrown.toString());
  }

  @Test
  void shouldDeliverAnOwnMessageThatIsLongerThanACommand() {
    final String large = "0123456789".repeat(20_000);
    run(sender -> service.cluster.offer(text(large), 0, large.length()));

    assertEquals("own " + large, service.calls.get(service.calls.size() - 1));
  }

  @Test
  void shouldRefuseAMessageThatNoClientCouldReceive() {
    final DirectBuffer huge = new UnsafeBuffer(new byte[EventContext.MAX_MESSAGE_LENGTH + 1]);
    run(
        sender ->
            assertThrows(
                IllegalArgumentException.class, () -> sender.offer(huge, 0, huge.capacity())));
  }

  @Test
  void shouldFailATestOnlyIfTheServiceThrowsAfterChangingItsOwnState() {
    final UnsafeBuffer balance = new UnsafeBuffer(new byte[1]);
    service.onSave = publication -> publication.offer(balance);
    harness.advanceTime(Duration.ofSeconds(1));

    assertThrows(StateMachineException.class, () -> run(sender -> balance.getByte(1)));
    final AssertionError error =
        assertThrows(
            AssertionError.class,
            () ->
                run(
                    sender -> {
                      balance.putByte(0, (byte) '4');
                      balance.getByte(1);
                    }));

    assertTrue(error.getMessage().contains("after it had changed the state"), error::getMessage);
  }

  @Test
  void shouldNameEveryNullOfTheContext() throws ReflectiveOperationException {
    final Object context = service.cluster.context();
    final Throwable thrown =
        assertThrows(
            StateMachineException.class,
            () -> run(sender -> Objects.requireNonNull(service.cluster.context().aeron())));

    for (final Method getter : context.getClass().getMethods()) {
      if (getter.getParameterCount() == 0 && !getter.getReturnType().isPrimitive()) {
        assertEquals(
            getter.invoke(context) == null,
            thrown.getCause().getMessage().contains(" " + getter.getName() + "()"),
            getter.getName());
      }
    }
  }

  @Test
  void shouldCoverTheServicesBytesWithTheFullHashOfARestore(@TempDir final Path directory) {
    final Set<Long> hashes = new HashSet<>();
    for (final String state : List.of("ab", "ba")) {
      service.onSave = publication -> publication.offer(text(state));
      final SnapshotDirectory snapshots = new SnapshotDirectory(directory.resolve(state), 1, 1);
      snapshots.save(
          new SnapshotMetadata(1, null, 1, 0, 0, 0, 1, "", 1, 1),
          harness.stateMachine()::saveSnapshot,
          new SystemState()::save);
      hashes.add(RestoreSource.of(snapshots.file(1)).fullHash());
    }

    assertEquals(2, hashes.size());
  }

  @Test
  void shouldOrderTheSessionsAsAeronDoesAlsoAfterASnapshot() {
    final ClusteredServiceMachine<ScriptedService> machine =
        ClusteredServiceMachine.of(() -> service);
    List.of(2, 4, 3, 1).forEach(id -> machine.onSessionOpened(new Loopback(machine), id, ""));

    SnapshotBytes.load(machine, 1, SnapshotBytes.save(machine, 1));

    assertEquals(
        List.of(2L, 3L, 4L, 1L),
        service.cluster.clientSessions().stream().map(ClientSession::id).toList());
  }

  @Test
  void shouldStopIfTheServiceTerminatesItsContainer() {
    assertThrows(
        StateMachineException.class,
        () ->
            run(
                sender -> {
                  throw new AgentTerminationException();
                }));
    assertThrows(IllegalStateException.class, () -> run(sender -> {}));
  }

  @Test
  void shouldConnectOnlyToAMediaDriverOfTheUser(@TempDir final Path directory) {
    final String name = directory.resolve("aeron").toString();
    System.setProperty(CommonContext.AERON_DIR_PROP_NAME, name);
    try {
      final String problem =
          assertThrows(UnsupportedOperationException.class, service.cluster::aeron).getMessage();
      assertTrue(problem.contains("Cluster.aeron()") && problem.contains(name), problem);
      try (MediaDriver driver =
          MediaDriver.launch(new MediaDriver.Context().threadingMode(ThreadingMode.SHARED))) {
        final Aeron aeron = service.cluster.aeron();
        assertEquals(driver.aeronDirectoryName(), aeron.context().aeronDirectoryName());
        harness.stateMachine().lifecycle().orElseThrow().onStop();
        assertTrue(aeron.isClosed());
      }
    } finally {
      System.clearProperty(CommonContext.AERON_DIR_PROP_NAME);
    }
  }

  /** The messages fill more than three terms, and the service never retries after back pressure. */
  @Test
  @Tag("thorough")
  void shouldCarryALargeSnapshotWithoutBackPressure() {
    final byte[] bytes = new byte[8 << 20];
    new Random(1).nextBytes(bytes);
    final UnsafeBuffer source = new UnsafeBuffer(bytes);
    final List<String> saved = new ArrayList<>();
    final List<String> loaded = new ArrayList<>();
    service.onSave =
        publication -> {
          saved.clear();
          final Random random = new Random(2);
          while (publication.position() < 4L * publication.termBufferLength()) {
            final int length = random.nextInt(random.nextInt(200) == 0 ? bytes.length : 3000);
            final long reserved = random.nextInt(2);
            final long result = publication.offer(source, 0, length, (b, o, l) -> reserved);
            assertNotEquals(Publication.BACK_PRESSURED, result);
            if (result > 0) {
              saved.add(length + " " + reserved + " true");
            }
          }
        };
    service.onLoad =
        image ->
            pollAll(
                image,
                (buffer, offset, length, header) ->
                    loaded.add(
                        length
                            + " "
                            + header.reservedValue()
                            + " "
                            + new UnsafeBuffer(buffer, offset, length)
                                .equals(new UnsafeBuffer(bytes, 0, length))));

    harness.snapshotRoundTrip();

    assertEquals(saved, loaded);
  }

  @Test
  void shouldEndTheStreamWithItsLastMessageAndSkipWhatIsUnread() {
    final BufferClaim claim = new BufferClaim();
    service.onSave =
        publication -> {
          publication.offer(text("a"));
          publication.tryClaim(1, claim);
          claim.commit();
        };
    service.onLoad =
        image -> {
          assertEquals(2, image.poll((buffer, offset, length, header) -> {}, 2));
          assertTrue(image.isEndOfStream());
          assertEquals(106, image.subscription().streamId());
        };
    harness.snapshotRoundTrip();

    service.onLoad = image -> {};
    harness.snapshotRoundTrip();
  }

  @Test
  void shouldFailASaveThatTheNodeHasAbortedEvenIfTheServiceSwallowsThat() {
    final ExclusivePublication[] kept = new ExclusivePublication[1];
    final RuntimeException abort = new IllegalStateException("aborted");
    service.onSave =
        publication -> {
          kept[0] = publication;
          publication.offer(new UnsafeBuffer(new byte[777]));
          assertSame(
              abort, assertThrows(RuntimeException.class, () -> publication.offer(text("b"))));
        };

    final Throwable thrown =
        assertThrows(
            RuntimeException.class,
            () ->
                harness
                    .stateMachine()
                    .saveSnapshot(
                        (buffer, offset, length) -> {
                          if (length == 777) {
                            throw abort;
                          }
                        }));

    assertSame(abort, thrown);
    assertThrows(IllegalStateException.class, () -> kept[0].offer(text("late")));
    assertFalse(kept[0].isConnected());
  }

  @Test
  void shouldFailASnapshotThatWouldBeIncompleteOrNeverLoad() {
    service.onSave = publication -> publication.tryClaim(1, new BufferClaim());
    assertThrows(IllegalStateException.class, harness::snapshotRoundTrip);

    service.onSave = Publication::close;
    assertThrows(UnsupportedOperationException.class, harness::snapshotRoundTrip);

    service.onSave = publication -> {};
    service.onLoad =
        image -> {
          while (!image.isClosed()) {
            image.poll((buffer, offset, length, header) -> {}, 1);
          }
        };
    final Throwable thrown = assertThrows(IllegalStateException.class, harness::snapshotRoundTrip);
    assertTrue(thrown.getMessage().contains("isEndOfStream"), thrown.getMessage());
  }

  @Test
  void shouldPassTheReplayCheckAlthoughSnapshotsDiffer() {
    final StateMachineHarness<ClusteredServiceMachine<AuctionHouse>> checked =
        StateMachineHarness.of(() -> ClusteredServiceMachine.of(LeadingAuctionHouse::new));
    final long id = checked.openSession("");

    assertEquals("opened 1", string(checked.command(id, text("open 1 10").byteArray())));
    checked.advanceTime(Duration.ofSeconds(1));
    assertEquals("sold 1 for 0", string(checked.pushes(id).get(0)));
    checked.snapshotRoundTrip();
    checked.verifyReplay();
  }

  @Test
  void shouldAllocateNothingForAMessageOrATimer() {
    final ClusteredServiceMachine<ScriptedService> machine =
        ClusteredServiceMachine.of(() -> service);
    final Loopback node = new Loopback(machine);
    final Lifecycle lifecycle = machine.lifecycle().orElseThrow();
    final DirectBuffer message = new UnsafeBuffer(new byte[64]);
    final BufferClaim claim = new BufferClaim();
    service.onMessage =
        sender -> {
          sender.offer(message, 0, 64);
          sender.tryClaim(64, claim);
          claim.commit();
          service.cluster.scheduleTimer(1, 1);
        };
    lifecycle.onStart(node);
    lifecycle.onRoleChange(true);
    machine.onSessionOpened(node, node.sessionId(), "");
    final ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    long allocated = 0;

    for (int round = 0; round < 2; round++) {
      allocated = -threads.getCurrentThreadAllocatedBytes();
      for (int i = 0; i < Loopback.COMMANDS; i++) {
        machine.onCommand(node, message, 0, 64);
        lifecycle.doWork(0);
        machine.onLeaderMessage(node, node.appended, 0, node.appendedLength);
      }
      allocated += threads.getCurrentThreadAllocatedBytes();
    }

    assertTrue(allocated < Loopback.COMMANDS, "allocated=" + allocated);
    assertTrue(node.outputs >= 6 * Loopback.COMMANDS - 1, "outputs=" + node.outputs);
  }

  private String run(final Consumer<ClientSession> action) {
    service.onMessage = action;
    return string(harness.command(session, new byte[5]));
  }

  private String string(final DirectBuffer buffer) {
    return buffer.getStringWithoutLengthAscii(0, buffer.capacity());
  }

  private static void pollAll(final Image image, final FragmentHandler handler) {
    final FragmentHandler assembler = new ImageFragmentAssembler(handler);
    while (!image.isEndOfStream()) {
      image.poll(assembler, 10);
    }
  }

  /** A node that allocates nothing itself. It keeps the last message that was appended. */
  private static final class Loopback extends ForwardingContext implements LocalNode {
    static final int COMMANDS = 20_000;

    final UnsafeBuffer appended = new UnsafeBuffer(new byte[256]);
    private final ClusteredServiceMachine<?> machine;
    int appendedLength;
    int outputs;
    private boolean hasTerm;

    Loopback(final ClusteredServiceMachine<?> machine) {
      this.machine = machine;
    }

    @Override
    public boolean append(final DirectBuffer buffer, final int offset, final int length) {
      appended.putBytes(0, buffer, offset, length);
      appendedLength = length;
      if (!hasTerm) {
        hasTerm = true;
        machine.onLeaderMessage(this, appended, 0, length);
      }
      return true;
    }

    @Override
    public int nodeId() {
      return 1;
    }

    @Override
    public long ballot() {
      return 1;
    }

    @Override
    public int maxMessageLength() {
      return 256;
    }

    @Override
    public long sessionId() {
      return 1;
    }

    @Override
    public long clusterTimeNs() {
      return 0;
    }

    @Override
    public void reply(final DirectBuffer buffer, final int offset, final int length) {
      outputs++;
    }

    @Override
    public void push(final long id, final DirectBuffer buffer, final int offset, final int length) {
      outputs++;
    }

    @Override
    public void cancel(final long id) {}

    @Override
    public boolean schedule(final long id, final long deadlineNs, final long intervalNs) {
      outputs++;
      return true;
    }
  }
}
