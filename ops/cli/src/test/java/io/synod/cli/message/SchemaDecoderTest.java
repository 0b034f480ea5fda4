package io.synod.cli.message;

import static io.synod.cli.message.OrderSchema.TRADE;
import static io.synod.cli.message.OrderSchema.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonObject;
import com.google.gson.Strictness;
import io.synod.cli.UserException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SchemaDecoderTest {
  private static final String ORDER =
      "2400 0200 0700 0100 feffffffffffffff 41434d450000 42 85 00000080 cdcccc3d"
          + " 000000000000f87f 0100feff 02cafe";
  private static final String BASKET = "0000 0300 0700 0100 01000200 09 01000200 0405 08 01000000";
  private static final String NOTED_TRADE =
      "0d00 0100 0700 0100 0500000000000000 53 e8030000 07 c3a920220a1b7b";

  private final StringWriter warnings = new StringWriter();

  @TempDir private Path temp;
  private SchemaDecoder decoder;

  @BeforeEach
  void readSchema() throws IOException {
    decoder = new SchemaDecoder(SchemaFiles.read(List.of(file("orders.xml", OrderSchema.xml()))));
  }

  @Test
  void shouldPrintEveryKindOfField() {
    assertEquals(
        "Order id=18446744073709551614 symbol=ACME side=BUY flags=[hidden postOnly 7] stop=null"
            + " ratio=0.1 yield=null range=[1 -2] venue=XNAS hedge=SELL signature=cafe",
        text(ORDER));
    assertEquals(
        "{'id':18446744073709551614,'symbol':'ACME','side':'BUY','flags':['hidden','postOnly',7],"
            + "'stop':null,'ratio':0.1,'yield':null,'range':[1,-2],'venue':'XNAS','hedge':'SELL',"
            + "'signature':'cafe'}",
        json(bytes(ORDER)).replace('"', '\''));
    assertEquals(
        "Basket legs=[{size=9 fills=[{size=4} {size=5}]} {size=8 fills=[]}]", text(BASKET));
  }

  @Test
  void shouldKeepAClientsTextOnOneLine() {
    assertEquals(
        "Trade number=5 quote={side=SELL limit={mantissa=1000 exponent=-2}}"
            + " note=\"é \\\"\\u000a\\u001b{\"",
        text(NOTED_TRADE));
  }

  @Test
  void shouldOmitTheFieldsOfALaterVersionAndShowUnknownBytes() {
    assertEquals("Trade number=5", text(TRADE));
    assertEquals("Trade number=5 _rest=0102", text(TRADE + "0102"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "0800 0100 07",
        "0800 0100 0800 0000 0500000000000000", // another schema
        "0800 0900 0700 0000 0500000000000000", // an unknown message
        "0800 0100 0700 0000 05000000", // truncated
        "0400 0100 0700 0000 0500000000000000", // a field beyond the block
        "0d00 0100 0700 0100 0500000000000000 53 e8030000 ff 41", // data beyond the message
        "0000 0300 0700 0100 00000100 01000000", // a field beyond its entry
        "0000 0300 0700 0100 01000100 09 0000ffff 00" // entries without bytes
      })
  void shouldLeaveTheLineUnchangedIfAMessageIsUnknownOrMalformed(final String hex) {
    final StringBuilder line = new StringBuilder("before ");
    assertFalse(decoder.appendText(line, bytes(hex), 0, bytes(hex).capacity()));
    assertEquals("before ", line.toString());
    assertEquals("Trade number=5", text(TRADE));
  }

  @Test
  @Tag("thorough")
  void shouldPrintValidJsonOrNothingForAnyBytes() {
    final Gson strict = new GsonBuilder().setStrictness(Strictness.STRICT).create();
    final Random random = new Random(1);
    for (int i = 0; i < 5_000; i++) {
      final UnsafeBuffer message = bytes(List.of(ORDER, BASKET, NOTED_TRADE).get(i % 3));
      message.putByte(random.nextInt(message.capacity()), (byte) random.nextInt());
      message.putByte(random.nextInt(message.capacity()), (byte) random.nextInt(3));
      final String json = json(message);
      assertEquals(json.isEmpty(), strict.fromJson(json, JsonObject.class) == null, json);
    }
  }

  @Test
  void shouldFindTheLatestVersionOfASchemaAmongOtherFiles() throws IOException {
    final String xml = OrderSchema.xml();
    final int types = xml.indexOf("<types>");
    final int end = xml.indexOf("</types>") + "</types>".length();
    final String include = "<include xmlns='http://www.w3.org/2001/XInclude' href='types.xml'/>";
    final String later = xml.substring(0, types) + include + xml.substring(end);
    find(
        temp,
        OrderSchema.jar(
            temp.resolve("an app.jar"),
            Map.of(
                "sbe/v2.xml",
                    later.replace("version=\"1\" ", "version=\"2\" ").replace("Trade", "Fill"),
                "sbe/types.xml", xml.substring(types, end),
                "aeron.xml", xml.replace("com.acme", "io.aeron.cluster.codecs"),
                "log4j.xml", "<!DOCTYPE log4j SYSTEM 'missing.dtd'><log4j/>",
                "empty.xml", "")));

    assertEquals("", warnings.toString());
    assertEquals("Fill number=5", text(TRADE));
  }

  @Test
  void shouldOnlyWarnAboutTheSchemasOfAClassPath() throws IOException {
    file("other.xml", OrderSchema.xml().replace("com.acme", "com.other"));
    file("broken.xml", OrderSchema.xml().replace("type=\"Quote\"", "type=\"Nothing\""));
    find(temp, file("not-a.jar", "text"));

    assertNull(text(TRADE));
    for (final String part :
        List.of("same schema id 7", "broken.xml is not a valid", "not-a.jar cannot be searched")) {
      assertTrue(warnings.toString().contains(part), warnings.toString());
    }
  }

  /** Maven leaves the old file in the jar after a schema was renamed. */
  @Test
  void shouldUseNeitherOfTwoSchemasThatDifferInTheSameVersion() throws IOException {
    file("copy.xml", OrderSchema.xml());
    find(temp);
    assertEquals("Trade number=5", text(TRADE));

    file("copy.xml", OrderSchema.xml().replace("\"number\"", "\"amount\""));
    find(temp);
    assertNull(text(TRADE));
    assertTrue(warnings.toString().contains("same schema id 7"), warnings.toString());
  }

  @Test
  void shouldFindEachEntryOfAGroupAfterTheDataOfThePreviousOne() throws IOException {
    final String memo = "</group><data name='memo' id='5' type='text'/></group>";
    file("orders.xml", OrderSchema.xml().replaceFirst("</group>\\s*</group>", memo));
    find(temp);
    assertEquals(
        "Basket legs=[{size=9 fills=[] memo=AB} {size=8 fills=[{size=4}] memo=C}]",
        text("0000 0300 0700 0100 02000200 09ff 01000000 024142 08ff 01000100 04 0143"));
  }

  @Test
  void shouldRefuseANamedFileThatIsNoSchema() throws IOException {
    for (final Path file : List.of(temp.resolve("none.xml"), temp, file("pom.xml", "<project/>"))) {
      final UserException error =
          assertThrows(UserException.class, () -> SchemaFiles.read(List.of(file)));
      assertTrue(error.getMessage().startsWith("--schema: " + file), error.getMessage());
    }
  }

  private void find(final Path... classPath) {
    decoder = new SchemaDecoder(SchemaFiles.find(List.of(classPath), new PrintWriter(warnings)));
  }

  private Path file(final String name, final String text) throws IOException {
    return Files.writeString(temp.resolve(name), text);
  }

  /** The message has neighbours, as in a batch. */
  private String text(final String hex) {
    final UnsafeBuffer batch = bytes("ff" + hex + "ffffffff");
    final StringBuilder line = new StringBuilder();
    return decoder.appendText(line, batch, 1, batch.capacity() - 5) ? line.toString() : null;
  }

  private String json(final UnsafeBuffer message) {
    final StringBuilder line = new StringBuilder();
    decoder.appendJsonObject(line, message, 0, message.capacity());
    return line.toString();
  }
}
