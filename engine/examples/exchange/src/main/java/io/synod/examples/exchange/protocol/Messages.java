package io.synod.examples.exchange.protocol;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.synod.examples.exchange.codec.AccountQueryDecoder;
import io.synod.examples.exchange.codec.AccountStateDecoder;
import io.synod.examples.exchange.codec.AccountsDecoder;
import io.synod.examples.exchange.codec.AccountsQueryDecoder;
import io.synod.examples.exchange.codec.BookPageDecoder;
import io.synod.examples.exchange.codec.BookPageQueryDecoder;
import io.synod.examples.exchange.codec.CancelOrderDecoder;
import io.synod.examples.exchange.codec.CapacityDecoder;
import io.synod.examples.exchange.codec.CapacityQueryDecoder;
import io.synod.examples.exchange.codec.CloseAccountDecoder;
import io.synod.examples.exchange.codec.DefineAccountDecoder;
import io.synod.examples.exchange.codec.DefineInstrumentDecoder;
import io.synod.examples.exchange.codec.DepthDecoder;
import io.synod.examples.exchange.codec.DepthQueryDecoder;
import io.synod.examples.exchange.codec.ExecutionReportDecoder;
import io.synod.examples.exchange.codec.InstrumentsDecoder;
import io.synod.examples.exchange.codec.InstrumentsQueryDecoder;
import io.synod.examples.exchange.codec.KillOrdersDecoder;
import io.synod.examples.exchange.codec.MarketDataDecoder;
import io.synod.examples.exchange.codec.MassCancelDecoder;
import io.synod.examples.exchange.codec.MessageHeaderDecoder;
import io.synod.examples.exchange.codec.NewOrderDecoder;
import io.synod.examples.exchange.codec.OpenOrdersDecoder;
import io.synod.examples.exchange.codec.OpenOrdersQueryDecoder;
import io.synod.examples.exchange.codec.OrderQueryDecoder;
import io.synod.examples.exchange.codec.ReplaceOrderDecoder;
import io.synod.examples.exchange.codec.ResultDecoder;
import io.synod.examples.exchange.codec.SetCapacityDecoder;
import io.synod.examples.exchange.codec.SetDayEndDecoder;
import io.synod.examples.exchange.codec.SetHaltedDecoder;
import io.synod.examples.exchange.codec.SetSuspendedDecoder;
import io.synod.examples.exchange.codec.SubscribeDecoder;
import io.synod.examples.exchange.codec.SupersedeDecoder;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.sbe.MessageDecoderFlyweight;

/** The framing and the limits of the messages in exchange.xml. */
public final class Messages {
  /** The result of {@link #templateId} for bytes that are not a command or a query. */
  public static final int MALFORMED = -1;

  /** The length of the header that precedes every message, in bytes. */
  public static final int HEADER_LENGTH = MessageHeaderDecoder.ENCODED_LENGTH;

  /** The length of the longest command or query, in bytes. */
  public static final int MAX_REQUEST_LENGTH = HEADER_LENGTH + ReplaceOrderDecoder.BLOCK_LENGTH;

  /** The offset of the ITCH message in a market data event, in bytes. */
  public static final int ITCH_OFFSET = HEADER_LENGTH + MarketDataDecoder.BLOCK_LENGTH;

  /** The length of an execution report with its header, in bytes. */
  public static final int REPORT_LENGTH = HEADER_LENGTH + ExecutionReportDecoder.BLOCK_LENGTH;

  /** No reply is longer than this many bytes. */
  public static final int MAX_REPLY_LENGTH = 16 * 1024;

  /** The largest number of levels per side in a DepthQuery. */
  public static final int MAX_DEPTH = 256;

  /** The time of a SetDayEnd that ends the current trading day at once. */
  public static final int END_DAY_NOW = -1;

  /** The request id of a command that need not be checked for repetition. */
  public static final long NO_REQUEST_ID = 0;

  /** The constructors of the decoders, by template id. */
  private static final Map<Integer, Supplier<MessageDecoderFlyweight>> DECODERS =
      Stream.<Supplier<MessageDecoderFlyweight>>of(
              NewOrderDecoder::new,
              CancelOrderDecoder::new,
              ReplaceOrderDecoder::new,
              MassCancelDecoder::new,
              SubscribeDecoder::new,
              SetDayEndDecoder::new,
              SupersedeDecoder::new,
              DefineAccountDecoder::new,
              DefineInstrumentDecoder::new,
              SetHaltedDecoder::new,
              SetSuspendedDecoder::new,
              KillOrdersDecoder::new,
              CloseAccountDecoder::new,
              SetCapacityDecoder::new,
              OrderQueryDecoder::new,
              AccountQueryDecoder::new,
              DepthQueryDecoder::new,
              InstrumentsQueryDecoder::new,
              CapacityQueryDecoder::new,
              AccountsQueryDecoder::new,
              OpenOrdersQueryDecoder::new,
              BookPageQueryDecoder::new,
              ResultDecoder::new,
              ExecutionReportDecoder::new,
              AccountStateDecoder::new,
              DepthDecoder::new,
              InstrumentsDecoder::new,
              CapacityDecoder::new,
              AccountsDecoder::new,
              OpenOrdersDecoder::new,
              BookPageDecoder::new)
          .collect(Collectors.toMap(each -> each.get().sbeTemplateId(), each -> each));

  /** The block lengths of the commands and the queries, by template id. */
  private static final int[] BLOCK_LENGTHS = new int[ResultDecoder.TEMPLATE_ID];

  static {
    Arrays.setAll(
        BLOCK_LENGTHS, id -> newDecoder(id).map(d -> d.sbeBlockLength()).orElse(MALFORMED));
  }

  private Messages() {}

  /** Creates a decoder for the message with a template id, if there is one. */
  public static Optional<MessageDecoderFlyweight> newDecoder(final int templateId) {
    return Optional.ofNullable(DECODERS.get(templateId)).map(Supplier::get);
  }

  /** Wraps a decoder around the message that follows a header. */
  public static <D extends MessageDecoderFlyweight> D decode(
      final D decoder, final MessageHeaderDecoder header) {
    decoder.wrap(
        header.buffer(), header.offset() + HEADER_LENGTH, header.blockLength(), header.version());
    return decoder;
  }

  /**
   * Wraps the header around a command or a query, and returns its template id. The result is {@link
   * #MALFORMED} if the header or the length is wrong.
   */
  public static int templateId(
      final MessageHeaderDecoder header,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    if (length < HEADER_LENGTH) {
      return MALFORMED;
    }
    final int id = header.wrap(buffer, offset).templateId();
    final int blockLength = id < BLOCK_LENGTHS.length ? BLOCK_LENGTHS[id] : MALFORMED;
    final boolean isValid =
        header.schemaId() == MessageHeaderDecoder.SCHEMA_ID
            && header.version() == MessageHeaderDecoder.SCHEMA_VERSION
            && header.blockLength() == blockLength
            && length == HEADER_LENGTH + blockLength;
    return isValid ? id : MALFORMED;
  }

  /** Returns true if only the operator may send the message with this template id. */
  public static boolean isOperatorCommand(final int templateId) {
    return templateId >= DefineAccountDecoder.TEMPLATE_ID
        && templateId <= SetCapacityDecoder.TEMPLATE_ID;
  }

  /** Returns the sequence of a market data event, or 0 for any other event. */
  public static long marketDataSequence(
      final DirectBuffer event, final int offset, final int length) {
    return length > ITCH_OFFSET && hasTemplate(event, offset, MarketDataDecoder.TEMPLATE_ID)
        ? event.getLong(offset + HEADER_LENGTH, LITTLE_ENDIAN)
        : 0;
  }

  /** Returns true if an event is an execution report of the given account. */
  public static boolean isReportOf(
      final String account, final DirectBuffer event, final int offset, final int length) {
    final int name = offset + HEADER_LENGTH + ExecutionReportDecoder.accountEncodingOffset();
    boolean isEqual =
        length == REPORT_LENGTH
            && hasTemplate(event, offset, ExecutionReportDecoder.TEMPLATE_ID)
            && account.length() <= ExecutionReportDecoder.accountLength();
    for (int i = 0; isEqual && i < ExecutionReportDecoder.accountLength(); i++) {
      isEqual = event.getByte(name + i) == (i < account.length() ? account.charAt(i) : 0);
    }
    return isEqual;
  }

  private static boolean hasTemplate(final DirectBuffer buffer, final int offset, final int id) {
    final int field = offset + MessageHeaderDecoder.templateIdEncodingOffset();
    return buffer.getInt(field, LITTLE_ENDIAN)
        == (MessageHeaderDecoder.SCHEMA_ID << Short.SIZE | id);
  }
}
