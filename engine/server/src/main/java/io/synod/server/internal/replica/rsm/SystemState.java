package io.synod.server.internal.replica.rsm;

import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.codec.snapshot.FeedDecoder;
import io.synod.codec.snapshot.FeedEncoder;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The replicated state that the engine keeps beside the state machine: the client sessions, the
 * timers and the number of the last published event. It is the same on every node and is part of
 * every snapshot.
 */
public final class SystemState {
  private final SessionTable sessions = new SessionTable();
  private final Timers timers = new Timers();
  private final UnsafeBuffer feed = new UnsafeBuffer(new byte[FeedEncoder.BLOCK_LENGTH]);
  private long published;

  public SessionTable sessions() {
    return sessions;
  }

  public Timers timers() {
    return timers;
  }

  /** Returns the number of the last event that the state machine published, or 0 for none. */
  public long published() {
    return published;
  }

  /** Assigns and returns the next event number. */
  long publish() {
    return ++published;
  }

  /** Writes the whole state. Equal states produce equal bytes on every node. */
  public void save(final SnapshotOutput output) {
    sessions.save(output);
    timers.save(output);
    new FeedEncoder().wrap(feed, 0).published(published);
    output.write(feed, 0, FeedEncoder.BLOCK_LENGTH);
  }

  /**
   * Replaces the whole state with one that {@link #save} wrote.
   *
   * @throws IllegalArgumentException if the bytes are invalid.
   */
  public void load(final SnapshotInput input) {
    sessions.load(input);
    timers.load(input);
    input.read(feed, 0, FeedDecoder.BLOCK_LENGTH);
    published =
        new FeedDecoder()
            .wrap(feed, 0, FeedDecoder.BLOCK_LENGTH, FeedDecoder.SCHEMA_VERSION)
            .published();
  }

  /** Takes over the contents of another instance, which must not be used afterwards. */
  public void replaceBy(final SystemState others) {
    sessions.replaceBy(others.sessions);
    timers.replaceBy(others.timers);
    published = others.published;
  }

  /**
   * Returns a hash that is equal on all nodes that have applied the same prefix of the log. The
   * cost is proportional to the number of sessions.
   */
  public long hash() {
    return Hash.add(Hash.add(sessions.hash(), timers.hash()), published);
  }
}
