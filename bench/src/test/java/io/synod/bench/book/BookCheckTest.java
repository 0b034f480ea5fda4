package io.synod.bench.book;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.cli.UserException;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class BookCheckTest {
  @TempDir Path directory;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3})
  void shouldFindEveryRowEqualWhenTheFilesShowTheWholeBook(final long seed) throws IOException {
    final ExchangeSimulation exchange = new ExchangeSimulation(seed, 400);
    exchange.run(100, 5_000, 60, 40);

    final BookCheck.Report report = check(exchange.messages, exchange.rows);

    final int rows = exchange.rows.size() - 1;
    assertEquals(rows, report.comparison().rows());
    assertEquals(rows, report.comparison().bestEqual());
    assertEquals(rows, report.comparison().bestInView());
    assertEquals(rows, report.comparison().inViewEqual());
    assertEquals(rows, report.comparison().openingEqual());
    assertEquals(0, report.picks().other());
    assertEquals(0, report.replay().unknownOrders());
    assertEquals(0, report.replay().droppedOrders());
    assertEquals(List.of(), report.comparison().differences());
    assertEquals(exchange.executions, report.picks().named() + report.picks().opening(), 1);
    assertTrue(report.picks().named() > 100, text(report));
    assertTrue(report.picks().opening() > 0, text(report));
  }

  @ParameterizedTest
  @CsvSource({"1, 60", "2, 60", "3, 60", "4, 60", "5, 5", "6, 5", "7, 5", "8, 5"})
  void shouldMatchEveryKnownLevelWhenPricesChangeOutOfView(final long seed, final int swing)
      throws IOException {
    final ExchangeSimulation exchange = new ExchangeSimulation(seed, 10);
    exchange.run(400, 12_000, swing, 40);

    final BookCheck.Report report = check(exchange.messages, exchange.rows);

    assertEquals(report.comparison().rows(), report.comparison().inViewEqual(), text(report));
    assertEquals(
        report.comparison().bestInView(), report.comparison().bestInViewEqual(), text(report));
    assertEquals(0, report.picks().otherInView(), text(report));
    assertTrue(report.comparison().levelsCompared() > report.comparison().rows(), text(report));
    assertTrue(report.comparison().bestInView() > report.comparison().rows() / 10, text(report));
    assertTrue(
        report.comparison().openingEqual() < report.comparison().rows(),
        "some prices must have changed out of view: " + report);
    assertTrue(
        report.comparison().differences().get(0).contains("outside the file's 10 levels"),
        text(report));
  }

  @Test
  void shouldReportOnlyTheRowThatIsWrong() throws IOException {
    final ExchangeSimulation exchange = new ExchangeSimulation(4, 10);
    exchange.run(100, 2_000, 0, 30);
    final String[] row = exchange.rows.get(700).split(",");
    row[1] = Long.toString(Long.parseLong(row[1]) + 1);
    exchange.rows.set(700, String.join(",", row));

    final BookCheck.Report report = check(exchange.messages, exchange.rows);

    assertEquals(report.comparison().rows() - 1, report.comparison().bestEqual());
    assertEquals(report.comparison().rows() - 1, report.comparison().inViewEqual());
    assertTrue(report.comparison().differences().get(0).startsWith("row 701 ask level 1: file "));
  }

  @Test
  void shouldResynchronizeWhenTheFileExecutesAYoungerOrderFirst() throws IOException {
    final BookCheck.Report report =
        check(
            List.of(
                "1,1,1,10,1000000,-1",
                "2,1,2,20,1000000,-1",
                "3,1,3,30,1000000,-1",
                "4,4,3,30,1000000,-1",
                "5,4,1,4,1000000,-1",
                "6,3,1,6,1000000,-1",
                "7,4,2,20,1000000,-1",
                "8,1,4,5,999900,1"),
            List.of(
                "1000000,10,990000,5",
                "1000000,30,990000,5",
                "1000000,60,990000,5",
                "1000000,30,990000,5",
                "1000000,26,990000,5",
                "1000000,20,990000,5",
                "9999999999,0,990000,5",
                "9999999999,0,999900,5"));

    assertEquals(7, report.comparison().rows());
    assertEquals(7, report.comparison().bestEqual(), text(report));
    assertEquals(2, report.picks().named());
    assertEquals(1, report.picks().other());
    assertEquals(
        List.of(
            "message 4 (type 4, order 3, size 30, price 1000000, sell): the replayed book"
                + " has an older order first, orderId=1"),
        report.picks().others());
  }

  @Test
  void shouldRestorePriorityAfterAPartialFillOfTheWrongOrder() throws IOException {
    final BookCheck.Report report =
        check(
            List.of(
                "1,1,1,100,1000000,-1",
                "2,1,2,20,1000000,-1",
                "3,4,2,15,1000000,-1",
                "4,4,1,100,1000000,-1",
                "5,4,2,5,1000000,-1"),
            List.of(
                "1000000,100,990000,5",
                "1000000,120,990000,5",
                "1000000,105,990000,5",
                "1000000,5,990000,5",
                "9999999999,0,990000,5"));

    assertEquals(4, report.comparison().bestEqual(), text(report));
    assertEquals(2, report.picks().named(), text(report));
    assertEquals(1, report.picks().other());
  }

  @Test
  void shouldExecuteTheOpeningDepthFirstWhenItsOrdersAreUnknown() throws IOException {
    final BookCheck.Report report =
        check(
            List.of(
                "1,2,77,5,1000000,-1",
                "2,1,80,9,1000000,-1",
                "3,4,78,30,1000000,-1",
                "4,3,79,10,1000000,-1",
                "5,4,80,9,1000000,-1"),
            List.of(
                "1000000,40,990000,5",
                "1000000,49,990000,5",
                "1000000,19,990000,5",
                "1000000,9,990000,5",
                "9999999999,0,990000,5"));

    assertEquals(4, report.comparison().inViewEqual(), text(report));
    assertEquals(1, report.picks().opening());
    assertEquals(1, report.picks().named());
    assertEquals(0, report.picks().other());
  }

  @Test
  void shouldSayWhyWhenAMessageIsMissing() throws IOException {
    final BookCheck.Report report =
        check(
            List.of("1,1,1,10,1000000,-1", "2,3,9,7,1000000,-1", "3,1,3,5,990000,1"),
            List.of("1000000,10,990000,5", "1000000,3,990000,5", "1000000,10,990000,10"));

    assertEquals(1, report.replay().unknownOrders());
    assertEquals(1, report.comparison().bestEqual(), text(report));
    assertEquals(
        List.of(
            "row 2 ask level 1: file 1000000 x 3, replayed 1000000 x 10: message 2 (type 3,"
                + " order 9, size 7, price 1000000, sell) names an order that was never added,"
                + " and the opening depth has only size=0"),
        report.comparison().differences());
  }

  @Test
  void shouldIgnoreHiddenExecutionsAndHalts() throws IOException {
    final BookCheck.Report report =
        check(
            List.of("1,5,0,10,1000000,-1", "2,6,-1,10,1000000,-1", "3,7,0,0,-1,-1"),
            List.of("1000000,10,990000,5", "1000000,10,990000,5", "1000000,10,990000,5"));

    assertEquals(2, report.comparison().inViewEqual());
    assertEquals(2, report.comparison().bestEqual());
  }

  @Test
  void shouldRejectMismatchedOrInvalidFiles() throws IOException {
    final List<String> messages = List.of("1,1,1,10,1000000,-1", "2,3,9,7,1000000,-1");
    final String row = "1000000,10,990000,5";
    assertRefused("rows=2, book=", messages, List.of(row));
    assertRefused("rows=4", messages, List.of(row, row, row, row));
    assertRefused("is empty", messages, List.of());
    assertRefused("is empty", List.of(), List.of(row));
    assertRefused("line=1: has 6 columns, but an order-book file", messages, messages);
    assertRefused("line=1: has 4 columns, not the 6", List.of(row), List.of(row));
    assertRefused(
        "line=2: has 8 columns, but the first row has 4", messages, List.of(row, row + ",0,0,0,0"));
    assertRefused("line=1 column=2 (ask size): 'x' is not", messages, List.of("1000000,x,1,1"));
    assertRefused("line=1 column=4 (bid size): '-1' is less", messages, List.of("10,1,1,-1"));
    assertRefused("column=1 (ask price): '0' is less than 1", messages, List.of("0,1,1,1"));
    assertRefused(
        "column=5 (ask price): '10' is not worse", messages, List.of("10,1,5,1,10,1,4,1"));
    assertRefused(
        "column=7 (bid price): '4' follows an empty", messages, List.of("10,1,5,0,11,1,4,1"));
    assertRefused(
        "line=1: price=999999999999999999 does not fit into a price band",
        messages,
        List.of("999999999999999999,10,990000,5", row));
  }

  private void assertRefused(
      final String part, final List<String> messages, final List<String> rows) {
    final UserException error = assertThrows(UserException.class, () -> check(messages, rows));
    assertTrue(error.getMessage().contains(part), error.getMessage());
    assertTrue(error.getMessage().indexOf('\n') < 0, error.getMessage());
  }

  private BookCheck.Report check(final List<String> messages, final List<String> rows)
      throws IOException {
    final Path messageFile = Files.write(directory.resolve("messages.csv"), messages);
    final Path bookFile = Files.write(directory.resolve("book.csv"), new ArrayList<>(rows));
    return BookCheck.run(messageFile, bookFile, 10);
  }

  private static String text(final BookCheck.Report report) {
    final StringWriter text = new StringWriter();
    report.print(new PrintWriter(text));
    return text.toString();
  }
}
