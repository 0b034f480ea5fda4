package io.synod.server.internal.statemachine;

import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.codec.snapshot.OutputDecoder;
import io.synod.codec.snapshot.OutputEncoder;
import java.util.Arrays;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The replicated state that the engine keeps beside the state machine: the client sessions, the
 * timers, the number of the last published event and a running hash of all that the state machine
 * has emitted. It is part of every snapshot. It is the same on every node, except for what derives
 * from the output of a state machine whose {@link io.synod.api.Declaration#hasEqualOutput()} is
 * false.
 */
public final class SystemState {
  private final SessionTable sessions = new SessionTable();
  private final Timers timers = new Timers();
  private final UnsafeBuffer block = new UnsafeBuffer(new byte[OutputEncoder.BLOCK_LENGTH]);
  private boolean hasEqualOutput = true;
  private long published;
  private long outputHash;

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

  /** Adds an output of one of the kinds in {@link PendingOutput} to the running hash. */
  void onOutput(final int kind, final long contents) {
    if (hasEqualOutput) {
      outputHash = Hash.add(Hash.add(outputHash, kind), contents);
    }
  }

  /**
   * Adds a failure to the running hash. A lack of stack or heap may strike one node alone, at any
   * point of a call, so it counts even if the output may differ.
   */
  void onFailure(final long instance, final Throwable thrown) {
    if (hasEqualOutput
        || thrown instanceof VirtualMachineError
        || Arrays.stream(thrown.getSuppressed()).anyMatch(VirtualMachineError.class::isInstance)) {
      outputHash = Hash.add(Hash.add(outputHash, PendingOutput.FAILURE), instance);
    }
  }

  void hasEqualOutput(final boolean value) {
    hasEqualOutput = value;
  }

  /** Writes the whole state. Equal states produce equal bytes on every node. */
  public void save(final SnapshotOutput output) {
    sessions.save(output);
    timers.save(output);
    new OutputEncoder().wrap(block, 0).published(published).hash(outputHash);
    output.write(block, 0, OutputEncoder.BLOCK_LENGTH);
  }

  /**
   * Replaces the whole state with one that {@link #save} wrote.
   *
   * @throws IllegalArgumentException if the bytes are invalid.
   */
  public void load(final SnapshotInput input) {
    sessions.load(input);
    timers.load(input);
    input.read(block, 0, OutputDecoder.BLOCK_LENGTH);
    final OutputDecoder decoder =
        new OutputDecoder()
            .wrap(block, 0, OutputDecoder.BLOCK_LENGTH, OutputDecoder.SCHEMA_VERSION);
    published = decoder.published();
    outputHash = decoder.hash();
  }

  /** Takes over the contents of another instance, which must not be used afterwards. */
  public void replaceBy(final SystemState others) {
    sessions.replaceBy(others.sessions);
    timers.replaceBy(others.timers);
    published = others.published;
    outputHash = others.outputHash;
  }

  /**
   * Returns a hash that is equal on all nodes that have applied the same prefix of the log. The
   * cost is proportional to the number of sessions.
   *
   * @param withOutput false to leave out the cached replies and the pushes.
   */
  public long hash(final boolean withOutput) {
    final long tables = Hash.add(Hash.add(sessions.hash(withOutput), timers.hash()), published);
    return Hash.add(tables, outputHash);
  }
}
