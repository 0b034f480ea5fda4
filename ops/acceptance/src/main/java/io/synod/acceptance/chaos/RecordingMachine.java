package io.synod.acceptance.chaos;

import io.synod.api.CommandContext;
import io.synod.api.Declaration;
import io.synod.api.EventContext;
import io.synod.api.QueryContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import io.synod.simulator.internal.history.Text;
import io.synod.verification.workload.KeyValueMachine;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The state machine of a campaign: a key-value store that records each command in an {@link
 * AppliedCommands}. Version 2 also numbers the commands, which changes the replies, the snapshot
 * and the state hash. {@link UpgradeCheck} verifies the numbers.
 */
final class RecordingMachine implements StateMachine {
  private final KeyValueMachine store = new KeyValueMachine();
  private final LineFile.Writer log;
  private final int release;
  private final BulkState bulk;
  private long nextSerial;
  private long instance;
  private int position;

  /** Creates the old code, which supports only version 1, or release 2, which supports both. */
  RecordingMachine(final LineFile.Writer log, final int release, final BulkState bulk) {
    this.log = log;
    this.release = release;
    this.bulk = bulk;
  }

  @Override
  public Declaration declaration() {
    return Declaration.DEFAULT.withVersions(1, release);
  }

  @Override
  public void onVersionActivated(final EventContext context, final int version) {
    nextSerial = 1;
  }

  @Override
  public void onCommand(
      final CommandContext context, final DirectBuffer buffer, final int offset, final int length) {
    if (buffer.getByte(offset) == Payload.FILLER) {
      return;
    }
    position = context.instance() == instance ? position + 1 : 0;
    instance = context.instance();
    final boolean isNumbered = context.applicationVersion() >= 2;
    final long serial = isNumbered ? nextSerial++ : 0;
    final Payload payload = Payload.decode(buffer, offset, length, context.sequence());
    log.append(AppliedCommands.format(context, position, serial, payload));
    bulk.add(payload.text());
    final String result = store.execute(Text.encode(payload.text()));
    final byte[] reply =
        Text.encode(isNumbered ? result + UpgradeCheck.SEPARATOR + serial : result);
    context.reply(new UnsafeBuffer(reply), 0, reply.length);
  }

  @Override
  public void onQuery(
      final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
    store.onQuery(context, buffer, offset, length);
  }

  @Override
  public void saveSnapshot(final SnapshotOutput output) {
    if (output.applicationVersion() >= 2) {
      output.writeLong(nextSerial);
    }
    store.saveSnapshot(output);
    bulk.save(output);
  }

  @Override
  public void loadSnapshot(final SnapshotInput input) {
    nextSerial = input.applicationVersion() >= 2 ? input.readLong() : 0;
    store.loadSnapshot(input);
    bulk.load(input);
  }
}
