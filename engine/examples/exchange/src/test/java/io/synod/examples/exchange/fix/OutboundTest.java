package io.synod.examples.exchange.fix;

import io.synod.examples.exchange.codec.ExecType;
import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.ExecutionReportEncoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.MessageHeaderEncoder;
import io.synod.examples.exchange.codec.Reason;
import io.synod.examples.exchange.protocol.Messages;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import quickfix.DataDictionary;
import quickfix.Message;
import quickfix.field.BeginString;

class OutboundTest {
  /** A rejection repeats whatever a native client of the account has sent. */
  @Test
  void shouldTranslateEveryReportIntoValidFix() throws Exception {
    final DataDictionary dictionary = new DataDictionary("FIX44.xml");
    final UnsafeBuffer buffer = new UnsafeBuffer(new byte[Messages.REPORT_LENGTH]);
    final ExecutionReportEncoder encoder =
        new ExecutionReportEncoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderEncoder());
    final ExecutionReportDecoder report =
        new ExecutionReportDecoder().wrapAndApplyHeader(buffer, 0, new MessageHeaderDecoder());
    for (final long value : new long[] {0, -1, Long.MIN_VALUE, 0x4101_4101_4101_4101L}) {
      encoder.symbol(value).price(value).quantity(value).clientOrderId(value == 0 ? "" : "a\001b");
      for (final ExecType type : ExecType.values()) {
        for (final Reason reason : Reason.values()) {
          encoder.execType(type).reason(reason);
          final Message message = Outbound.of(report);
          message.getHeader().setString(BeginString.FIELD, "FIX.4.4");
          dictionary.validate(new Message(message.toString(), dictionary), true);
        }
      }
    }
  }
}
