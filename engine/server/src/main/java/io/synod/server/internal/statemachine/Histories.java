package io.synod.server.internal.statemachine;

import io.synod.codec.frame.FeedFrame;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * The history in which a state publishes its events, and those from which it descends. Each step
 * that can lose commands ends a history, because later events may reuse the numbers of lost ones.
 * Histories correspond to the timelines of PostgreSQL. They are not part of the state hash, because
 * release 0.1 ignores them.
 *
 * @param foundingId the id that the cluster's bootstrap or restore gave its first history, or 0 if
 *     it is not known yet.
 * @param salt 0 in the cluster's first history, and otherwise a positive number that no other
 *     history of the cluster has.
 * @param ended the earlier histories, also those of a cluster that was restored, oldest first.
 */
public record Histories(long foundingId, long salt, List<Ended> ended) {
  public static final Histories NONE = new Histories(0, 0, List.of());

  /** The oldest histories are forgotten, so that the rest fit the header of a snapshot. */
  private static final int MAX_ENDED = 1024;

  private static final int PAIR_LENGTH = 2 * Long.BYTES;

  /** A history whose events through {@code lastSafeEvent} are also those of the current one. */
  public record Ended(long id, long lastSafeEvent) {}

  /** Returns the positive id of the current history, or 0 while the founding id is unknown. */
  public long currentId() {
    return salt == 0 || foundingId == 0
        ? foundingId
        : (Hash.mix(Hash.add(foundingId, salt)) >>> 1) | 1;
  }

  /** Returns true for the current history and for those from which it descends. */
  public boolean contains(final long id) {
    return id == currentId() || ended.stream().anyMatch(each -> each.id == id);
  }

  /**
   * Returns the last event that a history shares with the current one. That is 0 for an unknown
   * history, and {@link FeedFrame#ALL_SAFE} for the current one and for the id 0.
   */
  public long lastSafeEvent(final long id) {
    if (id == 0 || id == currentId()) {
      return FeedFrame.ALL_SAFE;
    }
    return ended.stream()
        .filter(each -> each.id == id)
        .mapToLong(Ended::lastSafeEvent)
        .min()
        .orElse(0);
  }

  /** Returns the last event that all these histories share, or {@link FeedFrame#ALL_SAFE}. */
  public long lastEventOfAll() {
    return ended.isEmpty() ? FeedFrame.ALL_SAFE : ended.get(0).lastSafeEvent;
  }

  /** Ends the current history after an event, and returns the histories with the next one. */
  public Histories next(final long nextSalt, final long lastSafeEvent) {
    final List<Ended> all = new ArrayList<>();
    for (final Ended each : ended.subList(ended.size() < MAX_ENDED ? 0 : 1, ended.size())) {
      all.add(new Ended(each.id, Math.min(each.lastSafeEvent, lastSafeEvent)));
    }
    if (foundingId != 0) {
      all.add(new Ended(currentId(), lastSafeEvent));
    }
    return new Histories(foundingId, nextSalt, List.copyOf(all));
  }

  public Histories withFoundingId(final long id) {
    return new Histories(id, salt, ended);
  }

  /** Returns the components as little-endian numbers. */
  public byte[] encode() {
    final ByteBuffer bytes =
        ByteBuffer.allocate((1 + ended.size()) * PAIR_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
    bytes.putLong(foundingId).putLong(salt);
    ended.forEach(each -> bytes.putLong(each.id).putLong(each.lastSafeEvent));
    return bytes.array();
  }

  /**
   * Reads the remaining bytes of a buffer.
   *
   * @throws IllegalArgumentException if they are not a result of {@link #encode}.
   */
  public static Histories decode(final ByteBuffer bytes) {
    if (!bytes.hasRemaining() || bytes.remaining() % PAIR_LENGTH != 0) {
      throw new IllegalArgumentException("its list of histories has an invalid length");
    }
    final long foundingId = bytes.order(ByteOrder.LITTLE_ENDIAN).getLong();
    final long salt = bytes.getLong();
    final List<Ended> ended = new ArrayList<>();
    while (bytes.hasRemaining()) {
      ended.add(new Ended(bytes.getLong(), bytes.getLong()));
    }
    return new Histories(foundingId, salt, List.copyOf(ended));
  }
}
