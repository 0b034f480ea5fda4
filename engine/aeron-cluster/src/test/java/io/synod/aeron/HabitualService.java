package io.synod.aeron;

import static io.synod.aeron.AuctionHouse.text;

import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.cluster.codecs.CloseReason;
import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;
import io.aeron.cluster.service.ClusteredService;
import io.aeron.logbuffer.Header;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.agrona.DirectBuffer;
import org.agrona.collections.MutableLong;

/**
 * A ledger with habits that are harmless on Aeron Cluster. Its state is a singleton of its thread,
 * to which a load only adds. It keeps its own list of sessions, answers before it throws, and sends
 * long messages and bursts. The nested classes add one habit each.
 */
public class HabitualService implements ClusteredService {
  private static final ThreadLocal<MutableLong> BALANCE = ThreadLocal.withInitial(MutableLong::new);

  /** The calls of onStart, onTakeSnapshot and onTerminate. */
  public final Queue<String> calls = new ConcurrentLinkedQueue<>();

  protected Cluster cluster;
  private final Set<ClientSession> listeners = new LinkedHashSet<>();

  /** Recovers from the log alone. */
  public static class WithoutSnapshot extends HabitualService {
    @Override
    public void onTakeSnapshot(final ExclusivePublication publication) {
      calls.add("save");
    }
  }

  /** Saves a message, but not its balance. */
  public static class Forgetful extends HabitualService {
    @Override
    public void onTakeSnapshot(final ExclusivePublication publication) {
      retry(() -> publication.offer(text("0")));
    }
  }

  /** Has no snapshot, and ends its process. */
  public static class Exiting extends WithoutSnapshot {
    @Override
    public void onTerminate(final Cluster terminated) {
      System.exit(0);
    }
  }

  /** Puts the id of its process into its messages. */
  public static class Erratic extends HabitualService {
    @Override
    protected void send(final ClientSession session, final String message) {
      super.send(session, message + " from " + ProcessHandle.current().pid());
    }
  }

  /** Uses a part of its context that is null. */
  public static final class Archiving extends HabitualService {
    @Override
    public void onSessionOpen(final ClientSession session, final long timestamp) {
      calls.add(cluster.context().archiveContext().controlRequestChannel());
    }
  }

  /** Ends its process in the middle of the log. */
  public static final class Quitting extends HabitualService {
    @Override
    public void onSessionOpen(final ClientSession session, final long timestamp) {
      System.exit(0);
    }
  }

  /** Keeps a file in a directory that Synod lacks, and hides the cause of the failure. */
  public static class Auditing extends HabitualService {
    @Override
    public void onSessionOpen(final ClientSession session, final long timestamp) {
      try {
        new FileOutputStream(new File(cluster.context().clusterDir(), "audit")).close();
      } catch (final IOException e) {
        throw new UncheckedIOException("the audit has failed", e);
      }
    }
  }

  /** Uses a part of the context that Synod lacks. */
  public static class Curious extends HabitualService {
    @Override
    public void onSessionOpen(final ClientSession session, final long timestamp) {
      calls.add(cluster.context().clusterDir().getName());
    }
  }

  @Override
  public void onStart(final Cluster started, final Image snapshot) {
    cluster = started;
    calls.add(snapshot == null ? "start" : "load");
    while (snapshot != null && !snapshot.isEndOfStream()) {
      cluster
          .idleStrategy()
          .idle(
              snapshot.poll(
                  (buffer, offset, length, header) ->
                      BALANCE.get().addAndGet(buffer.parseLongAscii(offset, length)),
                  1));
    }
  }

  @Override
  public void onSessionMessage(
      final ClientSession session,
      final long timestamp,
      final DirectBuffer buffer,
      final int offset,
      final int length,
      final Header header) {
    final String[] words = buffer.getStringWithoutLengthAscii(offset, length).split(" ", -1);
    switch (words[0]) {
      case "deposit" ->
          send(session, "balance " + BALANCE.get().addAndGet(Long.parseLong(words[1])));
      case "stamp" ->
          send(
              session,
              "balance "
                  + BALANCE
                      .get()
                      .addAndGet(
                          timestamp
                              + 31 * header.position()
                              + 7 * session.id()
                              + session.responseChannel().hashCode()
                              + session.responseStreamId()));
      case "announce" -> listeners.forEach(each -> send(each, "news"));
      case "list" -> {
        final String row = "x".repeat(Integer.parseInt(words[2]));
        IntStream.range(0, Integer.parseInt(words[1])).forEach(i -> send(session, i + row));
      }
      case "withdraw" -> {
        send(session, "refused");
        throw new IllegalArgumentException("too little money");
      }
      default -> {
        // The command only fills the log.
      }
    }
    if (words[words.length - 1].equals("leave")) {
      session.close();
    }
  }

  @Override
  public void onTakeSnapshot(final ExclusivePublication publication) {
    calls.add("save");
    retry(() -> publication.offer(text(BALANCE.get().toString())));
  }

  @Override
  public void onSessionOpen(final ClientSession session, final long timestamp) {
    listeners.add(session);
  }

  @Override
  public void onSessionClose(
      final ClientSession session, final long timestamp, final CloseReason reason) {
    listeners.remove(session);
  }

  @Override
  public void onTimerEvent(final long correlationId, final long timestamp) {}

  @Override
  public void onRoleChange(final Cluster.Role newRole) {}

  @Override
  public void onTerminate(final Cluster terminated) {
    calls.add("terminate");
  }

  protected void send(final ClientSession session, final String message) {
    retry(() -> session.offer(text(message), 0, message.length()));
  }

  protected final void retry(final LongSupplier offer) {
    while (offer.getAsLong() < 0) {
      cluster.idleStrategy().idle();
    }
  }
}
