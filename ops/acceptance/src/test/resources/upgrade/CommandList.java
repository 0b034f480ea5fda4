import io.synod.api.CommandContext;
import io.synod.api.QueryContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

/**
 * The application of ReleaseUpgradeTest, which compiles it against the earlier release and runs the
 * same class on both. It keeps every command, which is a number, and publishes it as an event.
 */
public final class CommandList implements StateMachine {
  private static final int PAGE = 4096;

  private final List<Long> commands = new ArrayList<>();
  private final ExpandableArrayBuffer reply = new ExpandableArrayBuffer();
  private long hash;

  /** Replies with the command, its index in the list and its instance. */
  @Override
  public void onCommand(
      final CommandContext context, final DirectBuffer buffer, final int offset, final int length) {
    reply.putLong(0, buffer.getLong(offset));
    reply.putLong(Long.BYTES, commands.size());
    reply.putLong(2 * Long.BYTES, context.instance());
    add(buffer.getLong(offset));
    context.reply(reply, 0, 3 * Long.BYTES);
    context.publish(buffer, offset, length);
  }

  /** Replies with a page of the commands that starts at the given index. */
  @Override
  public void onQuery(
      final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
    final int first = buffer.getInt(offset);
    final int count = Math.min(PAGE, commands.size() - first);
    for (int i = 0; i < count; i++) {
      reply.putLong(i * Long.BYTES, commands.get(first + i));
    }
    context.reply(reply, 0, count * Long.BYTES);
  }

  @Override
  public void saveSnapshot(final SnapshotOutput output) {
    output.writeInt(commands.size());
    commands.forEach(output::writeLong);
  }

  @Override
  public void loadSnapshot(final SnapshotInput input) {
    commands.clear();
    hash = 0;
    for (int left = input.readInt(); left > 0; left--) {
      add(input.readLong());
    }
  }

  @Override
  public long stateHash() {
    return hash;
  }

  private void add(final long command) {
    commands.add(command);
    hash = 31 * hash + command;
  }
}
