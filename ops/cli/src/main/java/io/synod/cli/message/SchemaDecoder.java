package io.synod.cli.message;

import java.util.List;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;
import uk.co.real_logic.sbe.ir.Ir;
import uk.co.real_logic.sbe.ir.Token;
import uk.co.real_logic.sbe.otf.OtfHeaderDecoder;
import uk.co.real_logic.sbe.otf.OtfMessageDecoder;

/**
 * Prints SBE messages by name and field with SBE's on-the-fly decoder. It appends to the caller's
 * line, and leaves that line unchanged if a message is unknown or malformed. Not thread-safe.
 */
public final class SchemaDecoder {
  private record Templates(
      int schemaId, OtfHeaderDecoder header, Int2ObjectHashMap<List<Token>> byId) {}

  private final UnsafeBuffer message = new UnsafeBuffer(0, 0);
  private final FieldWriter text = new FieldWriter(false);
  private final FieldWriter json = new FieldWriter(true);
  private final Templates[] schemas;

  // These describe the message that find() has recognised.
  private OtfHeaderDecoder header;
  private List<Token> tokens;

  SchemaDecoder(final List<Ir> schemas) {
    this.schemas = schemas.stream().map(SchemaDecoder::templates).toArray(Templates[]::new);
  }

  /** Appends {@code Name key=value ...}, and returns false if the message is not recognised. */
  boolean appendText(
      final StringBuilder line, final DirectBuffer buffer, final int offset, final int length) {
    final String name = find(buffer, offset, length);
    final int start = line.length();
    return name != null && appendFields(line.append(name), start, text, Set.of());
  }

  /** Appends the fields as a JSON object, and returns the message's name or else null. */
  String appendJsonObject(
      final StringBuilder line, final DirectBuffer buffer, final int offset, final int length) {
    final String name = find(buffer, offset, length);
    final int start = line.length();
    if (name == null || !appendFields(line.append('{'), start, json, Set.of())) {
      return null;
    }
    line.append('}');
    return name;
  }

  /**
   * Appends the message's name under {@code nameKey}, and then its fields, to an open JSON object.
   *
   * @param takenKeys the object's other keys. A field of such a name gets the key {@code
   *     Message.field}.
   * @return false if the message is not recognised.
   */
  public boolean appendJsonMembers(
      final StringBuilder line,
      final String nameKey,
      final Set<String> takenKeys,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    final String name = find(buffer, offset, length);
    if (name == null) {
      return false;
    }
    final int start = line.length();
    json.appendString(line.append('"').append(nameKey).append("\":"), name);
    return appendFields(line, start, json, takenKeys);
  }

  /** Returns the name of the message that the header announces, or null. */
  private String find(final DirectBuffer buffer, final int offset, final int length) {
    for (final Templates schema : schemas) {
      header = schema.header;
      try {
        if (length >= header.encodedLength()
            && header.getSchemaId(buffer, offset) == schema.schemaId) {
          tokens = schema.byId.get(header.getTemplateId(buffer, offset));
          if (tokens != null) {
            message.wrap(buffer, offset, length);
            return tokens.get(0).name();
          }
        }
      } catch (final IllegalStateException ignored) {
        // SBE refuses a header field that exceeds an int, so this is not a message of the schema.
      }
    }
    return null;
  }

  private boolean appendFields(
      final StringBuilder line,
      final int start,
      final FieldWriter writer,
      final Set<String> takenKeys) {
    try {
      final int version = header.getSchemaVersion(message, 0);
      final int blockLength = header.getBlockLength(message, 0);
      final int blockStart = header.encodedLength();
      message.boundsCheck(blockStart, blockLength);
      writer.begin(line, tokens, message, version, blockStart + blockLength, takenKeys);
      writer.end(
          OtfMessageDecoder.decode(message, blockStart, version, blockLength, tokens, writer));
      return true;
    } catch (final RuntimeException malformed) {
      // Clients can send any bytes.
      line.setLength(start);
      return false;
    }
  }

  private static Templates templates(final Ir schema) {
    final Int2ObjectHashMap<List<Token>> byId = new Int2ObjectHashMap<>();
    schema.messages().forEach(tokens -> byId.put(tokens.get(0).id(), tokens));
    return new Templates(schema.id(), new OtfHeaderDecoder(schema.headerStructure()), byId);
  }
}
