package io.synod.cli.message;

import io.synod.cli.Json;
import io.synod.cli.MessageText;
import io.synod.codec.frame.Bytes;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.collections.IntArrayList;
import uk.co.real_logic.sbe.PrimitiveType;
import uk.co.real_logic.sbe.PrimitiveValue;
import uk.co.real_logic.sbe.ir.Encoding;
import uk.co.real_logic.sbe.ir.Token;
import uk.co.real_logic.sbe.otf.AbstractTokenListener;
import uk.co.real_logic.sbe.otf.Types;

/**
 * Writes the fields that SBE's on-the-fly decoder reports on one line, as {@code key=value} or as
 * JSON. SBE's own JSON listener writes many lines, and allocates for every message.
 *
 * <p>The decoder trusts every length in a message, so this class throws if one is impossible.
 */
final class FieldWriter extends AbstractTokenListener {
  private static final Set<String> ASCII_SUPERSETS =
      Set.of("ASCII", "US-ASCII", "UTF-8", "utf-8", "ISO-8859-1");

  private final boolean isJson;
  private final StringBuilder string = new StringBuilder();

  /** The block length of an entry in each of the open groups, outermost first. */
  private final IntArrayList entryLengths = new IntArrayList();

  private StringBuilder line;
  private List<Token> messageTokens;
  private DirectBuffer message;
  private String messageName;
  private Set<String> takenKeys;
  private int version;

  /** The end of the latest block, group header or data field, where the next one begins. */
  private int blockEnd;

  private int compositeDepth;
  private int entries;

  /** The depth of the outermost composite that the message's version lacks, or 0. */
  private int absentDepth;

  FieldWriter(final boolean isJson) {
    this.isJson = isJson;
  }

  /** Prepares for a message, whose name or opening brace the line already has. */
  void begin(
      final StringBuilder line,
      final List<Token> tokens,
      final DirectBuffer message,
      final int version,
      final int blockEnd,
      final Set<String> takenKeys) {
    this.line = line;
    messageTokens = tokens;
    this.message = message;
    this.version = version;
    this.blockEnd = blockEnd;
    this.takenKeys = takenKeys;
    entryLengths.clear();
    compositeDepth = 0;
    absentDepth = 0;
    entries = 0;
  }

  /** Shows the bytes after the decoded ones, such as a second message or a later version's data. */
  void end(final int decodedLength) {
    check(decodedLength <= message.capacity());
    if (decodedLength < message.capacity()) {
      key("_rest");
      hex(decodedLength, message.capacity() - decodedLength);
    }
  }

  @Override
  public void onBeginMessage(final Token token) {
    messageName = token.name();
  }

  @Override
  public void onEncoding(
      final Token field,
      final DirectBuffer buffer,
      final int index,
      final Token type,
      final int actingVersion) {
    if (!beginField(field)) {
      return;
    }
    final Encoding encoding = type.encoding();
    if (type.isConstantEncoding()) {
      constant(encoding);
      return;
    }
    checkInBlock(index, type.encodedLength());
    final int size = encoding.primitiveType().size();
    if (encoding.primitiveType() == PrimitiveType.CHAR
        || (size == 1 && encoding.characterEncoding() != null)) {
      characters(index, type.encodedLength(), encoding, true);
    } else if (type.arrayLength() == 1) {
      number(index, encoding, field.isOptionalEncoding() || type.isOptionalEncoding());
    } else {
      line.append('[');
      for (int i = 0; i < type.arrayLength(); i++) {
        separate();
        number(index + i * size, encoding, false);
      }
      line.append(']');
    }
  }

  @Override
  public void onEnum(
      final Token field,
      final DirectBuffer buffer,
      final int index,
      final List<Token> tokens,
      final int from,
      final int to,
      final int actingVersion) {
    final Token type = tokens.get(from);
    if (!beginField(compositeDepth > 0 ? type : field)) {
      return;
    }
    if (field.isConstantEncoding()) {
      final String reference = field.encoding().constValue().toString();
      appendString(line, reference.substring(reference.indexOf('.') + 1));
      return;
    }
    checkInBlock(index, type.encodedLength());
    final long value = Types.getLong(buffer, index, type.encoding());
    for (int i = from + 1; i < to; i++) {
      if (tokens.get(i).encoding().constValue().longValue() == value) {
        appendString(line, tokens.get(i).name());
        return;
      }
    }
    number(index, type.encoding(), true);
  }

  @Override
  public void onBitSet(
      final Token field,
      final DirectBuffer buffer,
      final int index,
      final List<Token> tokens,
      final int from,
      final int to,
      final int actingVersion) {
    final Token type = tokens.get(from);
    if (!beginField(compositeDepth > 0 ? type : field)) {
      return;
    }
    checkInBlock(index, type.encodedLength());
    long bits = Types.getLong(buffer, index, tokens.get(from + 1).encoding());
    line.append('[');
    for (int i = from + 1; i < to; i++) {
      final long bit = 1L << tokens.get(i).encoding().constValue().longValue();
      if ((bits & bit) != 0) {
        bits &= ~bit;
        separate();
        appendString(line, tokens.get(i).name());
      }
    }
    for (; bits != 0; bits &= bits - 1) {
      separate();
      line.append(Long.numberOfTrailingZeros(bits));
    }
    line.append(']');
  }

  @Override
  public void onBeginComposite(
      final Token field, final List<Token> tokens, final int from, final int to) {
    final boolean isPresent = beginField(compositeDepth > 0 ? tokens.get(from) : field);
    compositeDepth++;
    if (isPresent) {
      line.append('{');
    } else if (absentDepth == 0) {
      absentDepth = compositeDepth;
    }
  }

  @Override
  public void onEndComposite(
      final Token field, final List<Token> tokens, final int from, final int to) {
    if (absentDepth == 0) {
      line.append('}');
    } else if (absentDepth == compositeDepth) {
      absentDepth = 0;
    }
    compositeDepth--;
  }

  @Override
  public void onGroupHeader(final Token token, final int count) {
    // Entries that claim to have no bytes could otherwise make a short message fill the memory.
    check(count >= 0 && count <= message.capacity() - entries);
    entries += count;
    if (!beginField(token)) {
      return;
    }
    line.append(count == 0 ? "[]" : "[");
    // The decoder does not report the block length, which is the header's first member.
    final int header = messageTokens.indexOf(token) + 1;
    if (count > 0) {
      final Token length = messageTokens.get(header + 1);
      entryLengths.addInt(
          (int) Types.getLong(message, blockEnd + length.offset(), length.encoding()));
    }
    blockEnd += messageTokens.get(header).encodedLength();
  }

  @Override
  public void onBeginGroup(final Token token, final int entry, final int count) {
    separate();
    line.append('{');
    final int length = entryLengths.getInt(entryLengths.size() - 1);
    message.boundsCheck(blockEnd, length);
    blockEnd += length;
  }

  @Override
  public void onEndGroup(final Token token, final int entry, final int count) {
    line.append('}');
    if (entry == count - 1) {
      line.append(']');
      entryLengths.popInt();
    }
  }

  @Override
  public void onVarData(
      final Token field,
      final DirectBuffer buffer,
      final int index,
      final int length,
      final Token type) {
    if (!beginField(field)) {
      return;
    }
    check(length >= 0 && length <= message.capacity() - index);
    blockEnd = index + length;
    if (type.encoding().characterEncoding() == null) {
      hex(index, length);
    } else {
      characters(index, length, type.encoding(), false);
    }
  }

  /** Quotes a string, unless this is text and the string cannot be mistaken for other syntax. */
  void appendString(final StringBuilder target, final CharSequence value) {
    if (!isJson && isPlain(value)) {
      target.append(value);
    } else {
      Json.appendString(target, value, 0, value.length());
    }
  }

  private static boolean isPlain(final CharSequence value) {
    for (int i = 0; i < value.length(); i++) {
      final char each = value.charAt(i);
      if (!Character.isLetterOrDigit(each) && "_-.:/@+".indexOf(each) < 0) {
        return false;
      }
    }
    return value.length() > 0;
  }

  /** Writes a field's key, or returns false if the message's version lacks the field. */
  private boolean beginField(final Token token) {
    if (absentDepth > 0 || token.version() > version) {
      return false;
    }
    final boolean isTaken =
        entryLengths.isEmpty() && compositeDepth == 0 && takenKeys.contains(token.name());
    key(isTaken ? messageName + '.' + token.name() : token.name());
    return true;
  }

  private void key(final String name) {
    separate();
    appendString(line, name);
    line.append(isJson ? ':' : '=');
  }

  /** A value never ends with an opening bracket, because a string that has one is quoted. */
  private void separate() {
    final char last = line.charAt(line.length() - 1);
    if (last != '{' && last != '[') {
      line.append(isJson ? ',' : ' ');
    }
  }

  private void constant(final Encoding encoding) {
    final PrimitiveValue value = encoding.constValue();
    if (encoding.primitiveType() != PrimitiveType.CHAR) {
      if (value.representation() == PrimitiveValue.Representation.DOUBLE) {
        real(value.doubleValue(), encoding.primitiveType());
      } else {
        integer(value.longValue(), encoding.primitiveType());
      }
    } else if (value.representation() == PrimitiveValue.Representation.LONG) {
      appendString(line, String.valueOf((char) value.longValue()));
    } else {
      appendString(line, value.toString());
    }
  }

  private void number(final int index, final Encoding encoding, final boolean isOptional) {
    final PrimitiveType type = encoding.primitiveType();
    if (type == PrimitiveType.FLOAT || type == PrimitiveType.DOUBLE) {
      final boolean isFloat = type == PrimitiveType.FLOAT;
      final double value =
          isFloat
              ? message.getFloat(index, encoding.byteOrder())
              : message.getDouble(index, encoding.byteOrder());
      final double none = encoding.applicableNullValue().doubleValue();
      if (isOptional && Double.compare(value, isFloat ? (float) none : none) == 0) {
        line.append("null");
      } else {
        real(value, type);
      }
      return;
    }
    final long value = Types.getLong(message, index, encoding);
    if (isOptional && value == encoding.applicableNullValue().longValue()) {
      line.append("null");
    } else {
      integer(value, type);
    }
  }

  private void integer(final long value, final PrimitiveType type) {
    if (value < 0 && type == PrimitiveType.UINT64) {
      line.append(Long.toUnsignedString(value));
    } else {
      line.append(value);
    }
  }

  private void real(final double value, final PrimitiveType type) {
    if (!Double.isFinite(value)) {
      // JSON has no such numbers.
      appendString(line, Double.toString(value));
    } else if (type == PrimitiveType.FLOAT) {
      line.append((float) value);
    } else {
      line.append(value);
    }
  }

  /** An array of characters is padded with zeros. Only text that is not ASCII allocates. */
  private void characters(
      final int index, final int length, final Encoding encoding, final boolean isPadded) {
    final String charset = encoding.characterEncoding();
    final boolean extendsAscii = charset == null || ASCII_SUPERSETS.contains(charset);
    string.setLength(0);
    for (int i = 0; i < length; i++) {
      final byte each = message.getByte(index + i);
      if (charset != null && (each < 0 || !extendsAscii)) {
        string.setLength(0);
        string.append(new String(Bytes.copy(message, index, length), Charset.forName(charset)));
        break;
      }
      string.append((char) (each & 0xff));
    }
    final int padding = isPadded ? string.indexOf("\0") : -1;
    if (padding >= 0) {
      string.setLength(padding);
    }
    appendString(line, string);
  }

  private void hex(final int index, final int length) {
    final boolean isQuoted = isJson || length == 0;
    MessageText.appendHex(line.append(isQuoted ? "\"" : ""), message, index, length);
    line.append(isQuoted ? "\"" : "");
  }

  /** A field that a header's block length leaves out would show the bytes that follow it. */
  private void checkInBlock(final int index, final int length) {
    check(index + length <= blockEnd);
  }

  private static void check(final boolean condition) {
    if (!condition) {
      throw new IndexOutOfBoundsException("a length contradicts the message");
    }
  }
}
