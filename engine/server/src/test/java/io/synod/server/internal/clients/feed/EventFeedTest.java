package io.synod.server.internal.clients.feed;

import static io.synod.test.Await.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.clients.listener.TestPort;
import io.synod.server.internal.runtime.ErrorLogger;
import io.synod.server.internal.runtime.NodeThread;
import io.synod.server.internal.runtime.ThreadSupervisor;
import io.synod.server.internal.statemachine.EventSink;
import io.synod.server.internal.statemachine.Histories;
import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.FreeSpaceProbe;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.stream.LongStream;
import net.openhft.chronicle.queue.ChronicleQueue;
import net.openhft.chronicle.queue.ExcerptTailer;
import org.agrona.LangUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
class EventFeedTest {
  private static final int LENGTH = 1000;

  /** More events than the buffer holds. */
  private static final int MANY = 20_000;

  @TempDir private Path directory;

  private final List<String> logged = new CopyOnWriteArrayList<>();
  private final FeedAdmission admission = new FeedAdmission(null, null, name -> true, peer -> true);
  private TestPort port;

  @BeforeEach
  void listen() throws IOException {
    port = new TestPort(1, null, TestPort.ROOMY);
  }

  @AfterEach
  void closePort() {
    port.close();
  }

  @Test
  void shouldLoseNothingWhenTheThreadPausesAndNoOtherNodeStoresEvents() {
    final CompletableFuture<Void> paused = new CompletableFuture<>();
    final CompletableFuture<Void> resumed = new CompletableFuture<>();
    try (EventFeed feed =
        new EventFeed(
            settings(),
            port.listener,
            admission,
            bytes -> {},
            errorLog(
                (message, thrown) -> {
                  paused.complete(null);
                  resumed.join();
                }))) {
      // The feed's thread logs the gap, and this log blocks it.
      feed.onPublished(5);
      paused.join();
      resumed.completeOnTimeout(null, 200, TimeUnit.MILLISECONDS);
      publish(feed.events(), 6, MANY);
    }
    assertEquals(LongStream.rangeClosed(6, MANY).boxed().toList(), tail());
  }

  @Test
  void shouldCreateNothingUntilTheFirstEventAndThenLoseNone() {
    directory = directory.resolve("on-demand");
    final FeedSettings onDemand =
        new FeedSettings(1, directory, 64 << 20, 0, 8, settings().members(), true);
    try (EventFeed feed = feed(onDemand, FreeSpaceProbe.SYSTEM)) {
      feed.onPublished(0);
      feed.events().sync();
      assertFalse(feed.events().isIncomplete(0));
      assertEquals("", feed.problem());
    }
    assertFalse(Files.exists(directory));

    try (EventFeed feed = feed(onDemand, FreeSpaceProbe.SYSTEM)) {
      publish(feed.events(), 1, 1);
      feed.events().sync();
      assertFalse(feed.events().isIncomplete(1));
    }
    try (EventFeed feed = feed(onDemand, FreeSpaceProbe.SYSTEM)) {
      publish(feed.events(), 1, MANY);
    }
    assertEquals(LongStream.rangeClosed(1, MANY).boxed().toList(), tail());
  }

  @Test
  void shouldWarnAndNotHoldUpTheNodeIfItCannotOpenOnDemand() throws IOException {
    final Path file = Files.createFile(directory.resolve("file"));
    final FeedSettings onDemand =
        new FeedSettings(1, file.resolve("feed"), 64 << 20, 0, 8, settings().members(), true);
    try (EventFeed feed = feed(onDemand, FreeSpaceProbe.SYSTEM)) {
      publish(feed.events(), 1, MANY);
      feed.events().sync();
      assertTrue(feed.problem().contains("runs without its event feed"), feed::problem);
    }
  }

  /** The node has missed an unsafe recovery, and then installs a snapshot of the new history. */
  @Test
  void shouldNeverJoinTheEventsOfTwoHistories() {
    final Histories first = Histories.NONE.withFoundingId(TestPort.HISTORY);
    final Histories second = first.next(1, 2);
    try (EventFeed feed = feed(settings(), FreeSpaceProbe.SYSTEM)) {
      feed.events().onHistories(first, 0);
      publish(feed.events(), 1, 5);
      feed.events().sync();
      feed.events().onHistories(second, 0);
      publish(feed.events(), 6, 6);
      await(() -> feed.problem().contains("which a restart discards"));
    }

    try (EventFeed feed = feed(settings(), FreeSpaceProbe.SYSTEM)) {
      feed.events().onHistories(second, 0);
      publish(feed.events(), 7, 7);
      feed.events().sync();
    }
    assertEquals(List.of(1L, 2L, 7L), tail());
  }

  @Test
  void shouldStoreOnlyTheConfirmedEventsOfAReplay() {
    try (EventFeed feed = holdingFeed()) {
      publish(feed.events(), 1, 5);
      feed.events().holdAfter(2);
      feed.events().sync();
    }

    assertEquals(List.of(1L, 2L), tail());
  }

  @Test
  void shouldLoseNoHeldEventsThatExceedTheBuffer() {
    try (EventFeed feed = holdingFeed()) {
      publish(feed.events(), 1, MANY);
      feed.events().holdAfter(Long.MAX_VALUE);
      publish(feed.events(), MANY + 1, MANY + 10);
    }

    assertEquals(LongStream.rangeClosed(1, MANY + 10).boxed().toList(), tail());
  }

  @Test
  void shouldDiscardTheHeldEventsOfAStateThatASnapshotReplaces() {
    try (EventFeed feed = holdingFeed()) {
      final EventSink events = feed.events();
      publish(events, 1, 9);
      events.holdAfter(2);
      events.discardHeld();
      events.holdAfter(Long.MAX_VALUE);
      publish(events, 6, 7);
      events.sync();

      events.holdAfter(2_000);
      publish(events, 8, 2_001);
      events.discardHeld();
    }

    assertEquals(
        LongStream.rangeClosed(1, 2_000).filter(n -> n < 3 || n > 5).boxed().toList(), tail());
  }

  @Test
  void shouldFailItsNodeForAnErrorButNotForAFaultOfItsFiles() {
    failTheThread(new TimeoutException("expected")).check();
    assertTrue(logged.toString().contains("stores no more events"), logged::toString);

    assertThrows(IllegalStateException.class, failTheThread(new LinkageError("expected"))::check);
  }

  /** A snapshot would otherwise cover the event, and the restart would not publish it again. */
  @Test
  void shouldRefuseToSyncAnEventOnWhichItsThreadHasDied() {
    final FreeSpaceProbe probe =
        ignored -> {
          if (Thread.currentThread() instanceof NodeThread) {
            throw new OutOfMemoryError("expected");
          }
          return Long.MAX_VALUE;
        };
    try (EventFeed feed = feed(settings(), probe)) {
      publish(feed.events(), 1, 1);
      assertThrows(UncheckedIOException.class, feed.events()::sync);
    }
  }

  /** The other node may be just as busy, so this one must not count on fetching events from it. */
  @Test
  void shouldHoldUpTheLogInsteadOfDroppingEventsWhileTheThreadPauses() throws IOException {
    final CompletableFuture<Void> resumed = new CompletableFuture<>();
    try (ServerSocket other = new ServerSocket(0);
        EventFeed feed = feed(settingsWith(other), pausingAtTheSecondFile(resumed))) {
      int published = 0;
      while (feed.events().hasRoom() && published < 4 * MANY) {
        published++;
        publish(feed.events(), published, published);
      }
      // The thread stays paused until the node has had to wait.
      feed.events().backPressure(() -> resumed.complete(null));
      assertTrue(published < 4 * MANY, "the feed never asked the node to wait");
      publish(feed.events(), published + 1, published + MANY);
      assertTrue(resumed.isDone());
      feed.events().sync();

      assertEquals(LongStream.rangeClosed(1, published + MANY).boxed().toList(), tail());
    }
  }

  @Test
  @Tag("thorough")
  void shouldKeepTheEventsThatArePublishedWhileItFetchesEarlierOnes() throws IOException {
    try (ServerSocket silent = new ServerSocket(0);
        EventFeed feed = feed(settingsWith(silent), FreeSpaceProbe.SYSTEM)) {
      publish(feed.events(), 6, MANY);
      feed.events().sync();
    }

    assertEquals(LongStream.rangeClosed(6, MANY).boxed().toList(), tail());
  }

  private static FreeSpaceProbe pausingAtTheSecondFile(final CompletableFuture<Void> resumed) {
    final AtomicLong files = new AtomicLong();
    return ignored -> {
      if (files.incrementAndGet() > 2) {
        resumed.join();
      }
      return Long.MAX_VALUE;
    };
  }

  private EventFeed feed(final FeedSettings settings, final FreeSpaceProbe probe) {
    return new EventFeed(
        settings, port.listener, admission, probe, Disk.SYSTEM, errorLog(this::log));
  }

  private ThreadSupervisor failTheThread(final Throwable thrown) {
    final FreeSpaceProbe failing =
        ignored -> {
          if (Thread.currentThread() instanceof NodeThread) {
            LangUtil.rethrowUnchecked(thrown);
          }
          return Long.MAX_VALUE;
        };
    return ThreadSupervisor.supervise(
        () -> {
          try (EventFeed feed =
              new EventFeed(
                  settings(),
                  port.listener,
                  admission,
                  failing,
                  Disk.SYSTEM,
                  errorLog(this::log))) {
            publish(feed.events(), 1, 10);
          }
          return ThreadSupervisor.current();
        });
  }

  private EventFeed holdingFeed() {
    final EventFeed feed =
        new EventFeed(settings(), port.listener, admission, bytes -> {}, errorLog(this::log));
    feed.events().holdAfter(0);
    return feed;
  }

  @Test
  void shouldBeIncompleteUntilSkippedEventsAreFetchedOrKnownToBeLost() {
    final CompletableFuture<Void> resumed = new CompletableFuture<>();
    // The feed's thread logs the lost events before it skips them, and this log blocks it.
    try (EventFeed feed =
        new EventFeed(
            settings(),
            port.listener,
            admission,
            bytes -> {},
            errorLog((message, thrown) -> resumed.join()))) {
      final EventSink events = feed.events();
      try {
        assertFalse(events.isIncomplete(0));
        assertTrue(events.isIncomplete(5));
        publish(events, 6, 7);
        assertTrue(events.isIncomplete(7));
      } finally {
        resumed.complete(null);
      }
      await(() -> !events.isIncomplete(7));
    }
  }

  /** The disks of all nodes may be full, so this one must not count on fetching events later. */
  @Test
  void shouldHoldUpTheLogAndRefuseASnapshotWhileTheDiskIsFull() {
    final AtomicLong free = new AtomicLong();
    try (EventFeed feed = feed(settings(), ignored -> free.get())) {
      final EventSink events = feed.events();
      publish(events, 1, 10);
      final Exception refusal = assertThrows(UncheckedIOException.class, events::sync);
      assertTrue(refusal.getMessage().contains("not enough free disk space"), refusal::toString);

      events.backPressure(() -> free.set(Long.MAX_VALUE));
      publish(events, 11, MANY);
      await(() -> feed.problem().isEmpty());
      events.sync();
    }
    assertEquals(1, logged.size(), logged::toString);
    assertEquals(LongStream.rangeClosed(1, MANY).boxed().toList(), tail());
  }

  /** A node closes its feed before its snapshots' worker. */
  @Test
  void shouldRefuseASnapshotWhoseEventsWereNotStoredBeforeTheStop() {
    final EventFeed feed = feed(settings(), ignored -> 0);
    try (feed) {
      publish(feed.events(), 1, 10);
    }

    assertThrows(UncheckedIOException.class, feed.events()::sync);
  }

  /** The copies stand for what a crash of the host leaves: each file as of its last sync. */
  @Test
  void shouldSyncEveryEventThatItHasReceived(@TempDir final Path survivors) throws IOException {
    final Disk copier =
        new Disk() {
          @Override
          public void sync(final Path file, final FileChannel channel) throws IOException {
            sync(file);
          }

          @Override
          public void sync(final Path path) throws IOException {
            if (Files.isRegularFile(path)) {
              Files.copy(path, survivors.resolve(path.getFileName()));
            }
          }
        };
    try (EventFeed feed =
        new EventFeed(
            settings(),
            port.listener,
            admission,
            FreeSpaceProbe.SYSTEM,
            copier,
            errorLog(this::log))) {
      publish(feed.events(), 1, MANY / 2);
      feed.events().sync();
    }

    Files.copy(directory.resolve("salt"), survivors.resolve("salt"));
    directory = survivors;
    try (EventQueue recovered = new EventQueue(settings(), FreeSpaceProbe.SYSTEM, logged::add)) {
      assertTrue(recovered.isInDoubt());
      assertEquals(MANY / 2 + 1, recovered.next());
    }
  }

  @Test
  void shouldNeverRepeatAFailedSyncAndStoreTheEventsAgainAfterARestart() throws IOException {
    final AtomicLong failures = new AtomicLong();
    final Disk failing =
        new Disk() {
          @Override
          public void sync(final Path file, final FileChannel channel) throws IOException {
            sync(file);
          }

          @Override
          public void sync(final Path path) throws IOException {
            if (failures.getAndDecrement() > 0) {
              throw new IOException("Input/output error");
            }
          }
        };
    try (EventFeed feed =
        new EventFeed(
            settings(),
            port.listener,
            admission,
            FreeSpaceProbe.SYSTEM,
            failing,
            errorLog(this::log))) {
      publish(feed.events(), 1, 100);
      feed.events().sync();
      publish(feed.events(), 101, 200);
      failures.set(1);
      assertThrows(UncheckedIOException.class, feed.events()::sync);

      publish(feed.events(), 201, 300);
      assertThrows(UncheckedIOException.class, feed.events()::sync);
      assertTrue(feed.problem().contains("restart the node"), feed::problem);
      assertTrue(feed.events().isIncomplete(300));
    }

    // The node replays its log from the first snapshot, and relies on no later event in the file.
    try (EventFeed feed = feed(settings(), FreeSpaceProbe.SYSTEM)) {
      feed.onPublished(100);
      publish(feed.events(), 101, 150);
      feed.events().sync();
      assertEquals("", feed.problem());
    }
    assertEquals(LongStream.rangeClosed(1, 150).boxed().toList(), tail());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void shouldDropAHistoryOnlyIfARollbackHasMadeTheStateForgetIt(final boolean isForgotten)
      throws IOException {
    final Histories first = Histories.NONE.withFoundingId(TestPort.HISTORY);
    final Histories second = first.next(1, 2);
    try (EventFeed feed = feed(settings(), FreeSpaceProbe.SYSTEM)) {
      feed.events().onHistories(second, 0);
      publish(feed.events(), 1, 5);
    }

    final Histories current = isForgotten ? first : second;
    try (EventFeed feed = feed(settings(), FreeSpaceProbe.SYSTEM)) {
      feed.events().onHistories(first, 0);
      await(feed.barrier()::isWanted);
      assertEquals(second, new StoredHistories(directory, () -> TestPort.HISTORY).get());
      while (feed.barrier().isWanted()) {
        feed.barrier().doWork(() -> 1, 1, current, 5);
      }
      // The second event is stored in a cycle that has begun after the read.
      for (int number = 6; number <= 7; number++) {
        publish(feed.events(), number, number);
        feed.events().sync();
      }
    }

    assertEquals(current, new StoredHistories(directory, () -> TestPort.HISTORY).get());
    assertEquals(LongStream.rangeClosed(1, 7).boxed().toList(), tail());
  }

  @Test
  void shouldStartWithoutItsFilesIfAMappedPageIsUnreadable() {
    final Path real = directory;
    final InvocationHandler unreadable =
        (proxy, method, arguments) -> {
          if (method.getName().equals("getFileSystem")) {
            throw new InternalError("a fault occurred in an unsafe memory access");
          }
          return method.invoke(real, arguments);
        };
    directory = (Path) Proxy.newProxyInstance(null, new Class<?>[] {Path.class}, unreadable);

    try (EventFeed feed = holdingFeed()) {
      assertTrue(feed.problem().contains("memory access; repair or delete"), feed::problem);
    }
  }

  private FeedSettings settings() {
    return new FeedSettings(1, directory, 64 << 20, 0, 8, new FeedMembers(1, Map.of(), Map.of()));
  }

  private FeedSettings settingsWith(final ServerSocket otherNode) {
    final Map<String, Integer> sources = Map.of("127.0.0.1:" + otherNode.getLocalPort(), 2);
    return new FeedSettings(1, directory, 64 << 20, 0, 8, new FeedMembers(1, sources, sources));
  }

  private void log(final String message, final Throwable thrown) {
    logged.add(message);
  }

  private static void publish(final EventSink events, final long from, final long through) {
    final UnsafeBuffer event = new UnsafeBuffer(new byte[LENGTH]);
    for (long number = from; number <= through; number++) {
      events.onEvent(number, number, event, 0, LENGTH);
    }
  }

  private List<Long> tail() {
    final List<Long> numbers = new ArrayList<>();
    try (ChronicleQueue queue = ChronicleQueue.single(directory.toString());
        ExcerptTailer tailer = queue.createTailer()) {
      while (tailer.readDocument(event -> numbers.add(event.read("number").int64()))) {
        // Read until no event is left.
      }
    }
    return numbers;
  }

  private static ErrorLogger errorLog(final BiConsumer<String, Throwable> sink) {
    return new ErrorLogger() {
      @Override
      public void onWarning(final String message) {
        sink.accept(message, null);
      }

      @Override
      public void onError(final String message, final Throwable cause) {
        sink.accept(message, cause);
      }
    };
  }
}
