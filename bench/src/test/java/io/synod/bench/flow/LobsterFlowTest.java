package io.synod.bench.flow;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.cli.UserException;
import io.synod.examples.exchange.codec.ExecType;
import io.synod.examples.exchange.codec.Side;
import io.synod.examples.exchange.engine.Book;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LobsterFlowTest {
  /** Produces six commands that use four order ids, and a mass cancel. */
  private static final String MESSAGES =
      """
      34200.1,1,11,100,5853300,1
      34200.2,1,12,50,5853400,-1
      34200.2,5,0,10,5853350,1
      34200.3,4,12,20,5853400,-1
      34200.4,3,99,20,5853400,-1
      34200.5,2,11,40,5853300,1
      34200.6,1,13,7,5853200,1
      34200.7,3,13,7,5853200,1
      34200.8,7,0,0,-1,-1
      """;

  @TempDir Path directory;

  @Test
  void shouldTurnRowsIntoCommandsWhenTheFileIsReplayedOnce() throws IOException {
    final LobsterFlow flow = new LobsterFlow(file(MESSAGES), 1, 1000, false);
    final FlowDriver driver = new FlowDriver(flow);

    assertEquals(6, driver.run(6));
    final Book book = driver.book(0);
    assertEquals(5853300, book.price(book.bestLevel(Side.BUY)));
    assertEquals(60, book.quantity(book.bestLevel(Side.BUY)));
    assertEquals(30, book.quantity(book.bestLevel(Side.SELL)));
    assertEquals(1, driver.machine.exchange().tradeCount());

    assertEquals(1, driver.run(100), "a mass cancel ends the flow");
    assertEquals(0, driver.openOrders());
    assertEquals(0, driver.rejected);
  }

  @Test
  void shouldUseFreshIdsAndTheNextBookWhenItRepeats() throws IOException {
    final LobsterFlow flow = new LobsterFlow(file(MESSAGES), 3, 1, true);
    final FlowDriver driver = new FlowDriver(flow);

    driver.run(7 * 4 + 2);

    assertEquals(0, driver.rejected);
    assertEquals(100, driver.book(1).orders(Side.BUY).get(0).leavesQuantity());
    assertEquals(4, driver.machine.exchange().tradeCount());
    assertEquals(4 * 4 + 2, driver.reports(ExecType.NEW));
  }

  @Test
  void shouldCountTheFilledSharesWhenItReducesAnOrder() throws IOException {
    final Path file = file("1,1,1,100,5001,1\n2,4,1,30,5001,1\n3,2,1,20,5001,1\n");
    final FlowDriver driver = new FlowDriver(new LobsterFlow(file, 1, 1, false));

    driver.run(3);

    assertEquals(50, driver.book(0).orders(Side.BUY).get(0).leavesQuantity());
  }

  @Test
  void shouldGiveGapsInUnitsOfTheirMeanWhenTimesDiffer() throws IOException {
    final LobsterFlow flow = new LobsterFlow(file(MESSAGES), 1, 1, true);
    final FlowDriver driver = new FlowDriver(flow);
    double sum = 0;
    for (int i = 0; i < 7; i++) {
      driver.run(1);
      sum += flow.gap();
    }
    assertEquals(7.0, sum, 0.001);
  }

  @Test
  void shouldSayWhatIsWrongWhenTheFileCannotBeUsed() throws IOException {
    assertFails("", "is empty");
    assertFails("34200.1,5,0,10,5853350,1\n", "adds no order");
    assertFails("Time,Type,OrderID,Size,Price,Direction\n", "has no row of numbers");
    assertFails("1.1 1 11 100 5853300 1\n", "separate the columns with");
    assertFails(
        "Time,Type,ID,Price,Size,Side\n1,1,1,5,3,1",
        "column=4 (size): '5' is under the title 'Price'");
    assertFails(
        "1,1,1,5,3,1\nTime,Type,ID,Size,Price,Side", "line=2 column=1 (time): 'Time' is not");
    assertFails("1,1,1,5,585.33,1", "'585.33' is not a whole number");
    assertFails("1;1;1;1.000;3;1", "'1.000' may have a thousands separator");
    assertFails("1;1;1;5;5.853.300;1", "'5.853.300' has a thousands separator");
    assertFails("-1,1,1,5,3,1", "'-1' is less than 0");
    assertFails("1,1,1,5,5.85E+06,1", "'5.85E+06' has an exponent");
    assertFails("34.200;1;1;5;3;1", "'34.200' may have a thousands separator");
    assertFails("\"34,200\",1,1,5,3,1", "'34,200' may have a thousands separator");
    assertFails("1.1,1,11,100,5853300,1\n1.1,1,11,100\n", "line=2: has 4 columns, not the 6");
    assertFails("1.1,8,11,100,5853300,1\n", "line=1 column=2 (type): '8' is not between 1 and 7");
    assertFails("1.1,1,0,100,5853300,1\n", "column=3 (order id): '0' is less than 1");
    assertFails("1.1,1,1,-5,5853300,1\n", "column=4 (size): '-5' is less than 1");
    assertFails("1.1,1,1,5,0,1\n", "column=5 (price): '0' is less than 1");
    assertFails("1.1,1,1,5,3,0\n", "column=6 (direction): '0' is neither 1 nor -1");
    assertFails("1.1,1,1,5x,3,1\n", "column=4 (size): '5x' is not a number");
    assertFails("1.1,1,1,,3,1\n", "column=4 (size): '' is not a number");
    assertFails("1.1,1,1,-,3,1\n", "column=4 (size): '-' is not a number");
    assertFails("1.1,1,99999999999999999999,5,3,1\n", "column=3 (order id)");
    assertFails("1.1.1,1,1,5,3,1\n", "column=1 (time)");
    assertFails("1.1,1,1,5,3,1\n\n1.1,1,1,5,3\n", "line=3: has 5 columns");
    assertFails("1.1,1,1,5,999999999999999999,1\n", "line=1: price=999999999999999999");
    assertFails("x".repeat(2 * CsvRows.MAX_ROW_LENGTH), "is not a CSV file");
    assertFails("1.1,1,\u0007,5,3,1\n", "'?' is not a number");
  }

  @Test
  void shouldSaySoWhenThereIsNoSuchFile() {
    final Path missing = directory.resolve("none.csv");
    final UserException error =
        assertThrows(UserException.class, () -> new LobsterFlow(missing, 1, 1, true));
    assertEquals("there is no such file: " + missing, error.getMessage());
    assertThrows(UserException.class, () -> new LobsterFlow(directory, 1, 1, true));
  }

  @Test
  void shouldReadTimesExactlyWhenDigitsDiffer() throws IOException {
    final Path file =
        file(
            "34200,1,1,1,1,1\r\n34200.5,1,1,1,1,1\r\n34200.004241176,1,1,1,1,1\r\n"
                + "34200.0042411769,1,1,1,1,-1");
    try (LobsterMessages messages = new LobsterMessages(file)) {
      final long[] expected = {34200000000000L, 34200500000000L, 34200004241176L, 34200004241176L};
      for (final long timeNs : expected) {
        assertTrue(messages.next());
        assertEquals(timeNs, messages.timeNs());
      }
      assertEquals(4, messages.row());
      assertFalse(messages.isBuy());
      assertFalse(messages.next());
    }
  }

  @Test
  void shouldReadAFileAsSpreadsheetsSaveIt() throws IOException {
    final List<String> expected = read(MESSAGES);
    for (final String saved :
        List.of(
            "\uFEFF" + MESSAGES,
            "\n" + MESSAGES.replace("\n", "\r\n\r\n") + ",,,,,\r\n",
            "AAPL; 21 June\n\nTime,Type,Order ID,Size,Price,Direction\n" + MESSAGES,
            MESSAGES.replaceAll("[^,\n]+", "\"$0\"").replace(",", ", "),
            MESSAGES.replace(",", " ,\u00a0").replace("\n", " ,,\n"),
            MESSAGES.replace(',', '\t'),
            MESSAGES
                .replace("34200.", "3.4200")
                .replaceAll("(?m)^[^,]+", "$0E+04")
                .replace("5853300", "5.8533000e+06"),
            MESSAGES.replace(',', ';').replace('.', ','),
            MESSAGES.replaceAll(",-?\\d+", "$0.0"))) {
      assertEquals(expected, read(saved), saved);
    }
  }

  @Test
  void shouldNameTheEncodingThatItNeeds() throws IOException {
    final Path file = Files.writeString(file(""), MESSAGES, StandardCharsets.UTF_16);
    final UserException error = assertThrows(UserException.class, () -> new LobsterMessages(file));
    assertEquals(file + " is not UTF-8 text: save it as UTF-8", error.getMessage());
  }

  private List<String> read(final String content) throws IOException {
    final List<String> rows = new ArrayList<>();
    try (LobsterMessages each = new LobsterMessages(file(content))) {
      while (each.next()) {
        rows.add(
            each.row()
                + " "
                + List.of(
                    each.timeNs(),
                    each.type(),
                    each.orderId(),
                    each.size(),
                    each.price(),
                    each.isBuy()));
      }
    }
    return rows;
  }

  private void assertFails(final String content, final String part) throws IOException {
    final Path file = file(content);
    final UserException error =
        assertThrows(UserException.class, () -> new LobsterFlow(file, 1, 1, true));
    assertTrue(error.getMessage().contains(part), error.getMessage());
    assertTrue(error.getMessage().startsWith("file=" + file), error.getMessage());
  }

  private Path file(final String content) throws IOException {
    return Files.writeString(directory.resolve("messages.csv"), content);
  }
}
