package io.synod.acceptance.faulty;

import io.synod.api.CommandContext;
import io.synod.api.Declaration;
import io.synod.api.QueryContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A service with one {@link Mistake}. A command is the number of an account. It deposits a fixed
 * amount less a fee, and the reply is the balance. Only {@link #AUDIT} and queries reveal the sum
 * of the fees, which is the field that some snapshots forget.
 */
public final class FaultyLedger implements StateMachine {
  /** The command that changes nothing, and whose reply is the whole state. */
  public static final int AUDIT = 0;

  private static final long AMOUNT = 100;

  /** What the nodes can compare. */
  public enum Hashed {
    OUTPUT,
    OUTPUT_AND_STATE,
    /** The service has no {@code stateHash}, and {@code hasEqualOutput} returns false. */
    NOTHING
  }

  private final Map<Integer, Long> balances = new LinkedHashMap<>();
  private final AtomicInteger exposures = new AtomicInteger();
  private final AtomicLong fees;
  private final Mistake mistake;
  private final Hashed hashed;
  private volatile long lastInstance;

  /** Creates the service on a new host. */
  public FaultyLedger(final Mistake mistake, final Hashed hashed) {
    this(mistake, hashed, new AtomicLong());
  }

  /** Creates the service. {@code hostFile} stands for a file that survives the process. */
  FaultyLedger(final Mistake mistake, final Hashed hashed, final AtomicLong hostFile) {
    this.mistake = mistake;
    this.hashed = hashed;
    fees = mistake == Mistake.OUTLIVING_STATE ? hostFile : new AtomicLong();
  }

  /** Encodes a command, and pads it to a length. */
  public static DirectBuffer command(final int account, final int length) {
    final UnsafeBuffer command = new UnsafeBuffer(new byte[length]);
    command.putByte(0, (byte) account);
    return command;
  }

  /** Applies a command and returns its reply. A ledger without a mistake is the tests' model. */
  public String apply(final int account) {
    if (account == AUDIT) {
      return state();
    }
    final long fee = mistake == Mistake.CHANGED_CODE ? 2 : 1;
    fees.addAndGet(fee);
    return "balance=" + balances.merge(account, AMOUNT - fee, Long::sum);
  }

  public String state() {
    return new TreeMap<>(balances) + " fees=" + fees;
  }

  /** Returns the instance of the last command. */
  long lastInstance() {
    return lastInstance;
  }

  /** Returns the number of queries and saves since the start or the last load. */
  int exposures() {
    return exposures.get();
  }

  @Override
  public void onCommand(
      final CommandContext context, final DirectBuffer buffer, final int offset, final int length) {
    lastInstance = context.instance();
    final DirectBuffer reply = ascii(apply(buffer.getByte(offset)));
    context.reply(reply, 0, reply.capacity());
  }

  @Override
  public void onQuery(
      final QueryContext context, final DirectBuffer buffer, final int offset, final int length) {
    exposures.incrementAndGet();
    final DirectBuffer reply = ascii(state());
    context.reply(reply, 0, reply.capacity());
  }

  @Override
  public void saveSnapshot(final SnapshotOutput output) {
    exposures.incrementAndGet();
    if (mistake == Mistake.EMPTY_SNAPSHOT) {
      return;
    }
    output.writeInt(balances.size());
    throwIf(Mistake.THROWING_SAVE);
    balances.forEach(
        (account, balance) -> {
          output.writeInt(account);
          output.writeLong(balance);
        });
    if (savesFees()) {
      output.writeLong(fees.get());
    }
  }

  @Override
  public void loadSnapshot(final SnapshotInput input) {
    exposures.set(0);
    if (mistake == Mistake.EMPTY_SNAPSHOT) {
      return;
    }
    if (mistake != Mistake.ADDING_LOAD) {
      balances.clear();
    }
    throwIf(Mistake.THROWING_LOAD);
    final List<Map.Entry<Integer, Long>> entries = new ArrayList<>();
    for (int left = input.readInt(); left > 0; left--) {
      entries.add(Map.entry(input.readInt(), input.readLong()));
    }
    if (mistake == Mistake.REORDERED_MAP) {
      Collections.reverse(entries);
    }
    entries.forEach(entry -> balances.merge(entry.getKey(), entry.getValue(), Long::sum));
    if (savesFees()) {
      fees.set(input.readLong());
    } else if (mistake == Mistake.RESET_FIELD) {
      fees.set(0);
    }
  }

  @Override
  public long stateHash() {
    return hashed == Hashed.OUTPUT_AND_STATE ? state().hashCode() : 0;
  }

  @Override
  public Declaration declaration() {
    return Declaration.DEFAULT.withEqualOutput(hashed != Hashed.NOTHING);
  }

  private boolean savesFees() {
    return mistake != Mistake.RESET_FIELD
        && mistake != Mistake.IGNORED_FIELD
        && mistake != Mistake.OUTLIVING_STATE;
  }

  private void throwIf(final Mistake throwing) {
    if (mistake == throwing) {
      throw new IllegalStateException(mistake.label());
    }
  }

  private static DirectBuffer ascii(final String text) {
    return new UnsafeBuffer(text.getBytes(StandardCharsets.US_ASCII));
  }
}
