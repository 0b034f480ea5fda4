package com.example.ledger;

import com.example.ledger.codec.AccountStateDecoder;
import com.example.ledger.codec.GetBalanceEncoder;
import com.example.ledger.codec.MessageHeaderDecoder;
import com.example.ledger.codec.MessageHeaderEncoder;
import com.example.ledger.codec.PaymentEncoder;
import com.example.ledger.codec.ResultDecoder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes requests and describes responses, for the client and the tests. These methods allocate
 * for brevity. A latency-sensitive client reuses one buffer and one set of codecs.
 */
final class Messages {
  static UnsafeBuffer payment(long amount) {
    UnsafeBuffer buffer = allocate(PaymentEncoder.BLOCK_LENGTH);
    new PaymentEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder()).amount(amount);
    return buffer;
  }

  static UnsafeBuffer getBalance() {
    UnsafeBuffer buffer = allocate(GetBalanceEncoder.BLOCK_LENGTH);
    new GetBalanceEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
    return buffer;
  }

  static String describeResult(DirectBuffer buffer, int offset) {
    ResultDecoder result = new ResultDecoder();
    result.wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
    return result.status() + " balance=" + result.balance();
  }

  static String describeEvent(DirectBuffer buffer, int offset) {
    AccountStateDecoder state = new AccountStateDecoder();
    state.wrapAndApplyHeader(buffer, offset, new MessageHeaderDecoder());
    return state.owner() + " balance=" + state.balance();
  }

  private static UnsafeBuffer allocate(int blockLength) {
    return new UnsafeBuffer(new byte[MessageHeaderEncoder.ENCODED_LENGTH + blockLength]);
  }
}
