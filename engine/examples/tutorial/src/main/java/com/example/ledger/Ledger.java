package com.example.ledger;

import com.example.ledger.codec.AccountStateEncoder;
import com.example.ledger.codec.GetBalanceDecoder;
import com.example.ledger.codec.MessageHeaderDecoder;
import com.example.ledger.codec.MessageHeaderEncoder;
import com.example.ledger.codec.PaymentDecoder;
import com.example.ledger.codec.ResultEncoder;
import com.example.ledger.codec.Status;
import io.synod.api.CommandContext;
import io.synod.api.EventContext;
import io.synod.api.QueryContext;
import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.api.StateMachine;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** One account for each client, with limits on its balance and its withdrawals. */
public final class Ledger implements StateMachine {
  static final long DAILY_LIMIT = 1_000;
  static final long BALANCE_LIMIT = 1_000_000;
  private static final long END_OF_DAY_TIMER = 1;
  private static final int HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;

  static final class Account {
    long balance;
    long withdrawnToday;
  }

  // This is the whole state.
  final Map<String, Account> accounts = new TreeMap<>();

  private final long dayNs;
  private final UnsafeBuffer scratch = new UnsafeBuffer(new byte[512]);
  private final MessageHeaderDecoder header = new MessageHeaderDecoder();
  private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
  private final PaymentDecoder payment = new PaymentDecoder();
  private final ResultEncoder result = new ResultEncoder();
  private final AccountStateEncoder state = new AccountStateEncoder();

  public Ledger() {
    this(Duration.ofDays(1));
  }

  Ledger(Duration day) {
    dayNs = day.toNanos();
  }

  @Override
  public void onCommand(CommandContext context, DirectBuffer buffer, int offset, int length) {
    Status status = Status.INVALID;
    if (isMessage(
        buffer, offset, length, PaymentDecoder.TEMPLATE_ID, PaymentDecoder.BLOCK_LENGTH)) {
      status = pay(context, payment.wrapAndApplyHeader(buffer, offset, header).amount());
    }
    context.reply(scratch, 0, encodeResult(status, context.principal()));
  }

  private Status pay(CommandContext context, long amount) {
    Account account = accounts.computeIfAbsent(context.principal(), owner -> new Account());
    if (amount > BALANCE_LIMIT - account.balance) {
      return Status.OVER_BALANCE_LIMIT;
    }
    if (amount < -account.balance) {
      return Status.INSUFFICIENT_FUNDS;
    }
    if (amount < 0) {
      if (account.withdrawnToday - amount > DAILY_LIMIT) {
        return Status.OVER_DAILY_LIMIT;
      }
      long midnightNs = (context.clusterTimeNs() / dayNs + 1) * dayNs;
      // This replaces the timer if it is already set. It fails only if too many others are set.
      if (!context.schedule(END_OF_DAY_TIMER, midnightNs)) {
        throw new IllegalStateException("no timer is left for the end of the day");
      }
      account.withdrawnToday -= amount;
    }
    account.balance += amount;
    context.publish(scratch, 0, encodeState(context.principal(), account));
    return Status.OK;
  }

  @Override
  public void onTimer(EventContext context, long timerId) {
    accounts.values().forEach(account -> account.withdrawnToday = 0);
  }

  @Override
  public void onQuery(QueryContext context, DirectBuffer buffer, int offset, int length) {
    boolean isValid = isMessage(buffer, offset, length, GetBalanceDecoder.TEMPLATE_ID, 0);
    Status status = isValid ? Status.OK : Status.INVALID;
    context.reply(scratch, 0, encodeResult(status, context.principal()));
  }

  @Override
  public void saveSnapshot(SnapshotOutput output) {
    output.writeInt(accounts.size());
    accounts.forEach(
        (owner, account) -> {
          output.writeString(owner);
          output.writeLong(account.balance);
          output.writeLong(account.withdrawnToday);
        });
  }

  @Override
  public void loadSnapshot(SnapshotInput input) {
    accounts.clear();
    for (int count = input.readInt(); count > 0; count--) {
      Account account = new Account();
      accounts.put(input.readString(), account);
      account.balance = input.readLong();
      account.withdrawnToday = input.readLong();
    }
  }

  private boolean isMessage(DirectBuffer buffer, int offset, int length, int id, int blockLength) {
    return length >= HEADER_LENGTH + blockLength
        && header.wrap(buffer, offset).schemaId() == MessageHeaderDecoder.SCHEMA_ID
        && header.templateId() == id;
  }

  private int encodeResult(Status status, String owner) {
    Account account = accounts.get(owner);
    result.wrapAndApplyHeader(scratch, 0, headerEncoder);
    result.balance(account == null ? 0 : account.balance).status(status);
    return result.limit();
  }

  private int encodeState(String owner, Account account) {
    state.wrapAndApplyHeader(scratch, 0, headerEncoder);
    state.balance(account.balance).withdrawnToday(account.withdrawnToday).owner(owner);
    return state.limit();
  }
}
