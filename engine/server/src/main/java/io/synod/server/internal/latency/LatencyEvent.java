package io.synod.server.internal.latency;

import io.synod.server.internal.statemachine.Callback;
import java.util.Arrays;
import java.util.Locale;

/**
 * An event that may have delayed commits, such as a garbage collection or an election.
 *
 * @param number the position in the order in which the node recorded its events, from 1.
 * @param startUs the start in microseconds since the Unix epoch.
 * @param durationUs the duration in microseconds, or 0 if it is instantaneous or below the clock's
 *     resolution.
 * @param detail a number whose meaning depends on the kind.
 * @param description the detail as text, or an empty string if this kind has none.
 */
public record LatencyEvent(
    long number, Kind kind, long startUs, long durationUs, long detail, String description) {
  /** The type of an event. */
  public enum Kind {
    /** The node's thread had no core, or the whole process was stopped. */
    HOST("machine pause", "", "its host"),
    /** A stop-the-world pause of the garbage collector. */
    GC("garbage collection", "", "a garbage collection"),
    /** The node's thread waited for a concurrent collector to free memory. */
    ALLOCATION("allocation stall", "", "an allocation stall (the heap is full)"),
    /**
     * The node's thread ran application code. The detail is the ordinal of the {@link Callback}.
     */
    CALLBACK("slow callback", "", "a callback"),
    /** The node's thread was blocked in the kernel, as in a page fault or a write. */
    DISK("disk wait", "", "a wait for the disk"),
    /** An fsync of the journal was slow at {@code durability=durable}. */
    FSYNC("slow fsync", "", "an fsync of its journal"),
    /** The node's thread ran the engine, or the code of an application that lends it the thread. */
    ENGINE("engine work", "", "engine work"),
    /** A pause of the node's thread that began and ended between two samples. */
    UNSAMPLED("brief pause", "", "work that no sample has seen"),
    /** The time without a leader. The detail is the new leader's id. */
    ELECTION("election", "node %d leads", ""),
    /**
     * The journal started a new segment. The detail is the number of segments that it has started.
     */
    ROLL("segment roll", "journal segment %d", ""),
    /**
     * The state machine was saving or loading a snapshot, so nothing was applied. The detail is the
     * last applied instance.
     */
    SNAPSHOT("snapshot", "at instance %d", "a snapshot");

    private final String label;
    private final String detail;
    private final String cause;

    Kind(final String label, final String detail, final String cause) {
      this.label = label;
      this.detail = detail;
      this.cause = cause;
    }

    /**
     * Returns the kind with this label.
     *
     * @throws IllegalArgumentException if there is none.
     */
    public static Kind of(final String label) {
      return Arrays.stream(values())
          .filter(kind -> kind.label.equals(label))
          .findFirst()
          .orElseThrow(() -> new IllegalArgumentException("there is no latency event " + label));
    }

    /** Returns the name that reports and files use. */
    public String label() {
      return label;
    }

    boolean isPause() {
      return !cause.isEmpty();
    }

    /** Names the cause of a pause, as a phrase that follows "paused by". */
    String cause(final long value, final String principal) {
      return this == CALLBACK ? describe(value, principal) : cause;
    }

    String describe(final long value, final String principal) {
      return this == CALLBACK
          ? Callback.values()[(int) value].describe(principal)
          : String.format(Locale.ROOT, detail, value);
    }
  }
}
