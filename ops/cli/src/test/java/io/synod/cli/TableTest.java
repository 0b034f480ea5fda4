package io.synod.cli;

import static io.synod.cli.Table.left;
import static io.synod.cli.Table.right;
import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class TableTest {
  private final Table table = new Table(left("id", 4), right("lag", 5), left("state", 0));

  @Test
  void shouldWidenAColumnForARowButNotForANote() {
    table.row("a-long-id", 7, "leads");
    table.row("b", 12);
    table.note("c", "does not answer");

    assertEquals(
        """
        id           lag  state
        a-long-id      7  leads
        b             12
        c          does not answer
        """,
        table.toString());
  }

  @Test
  void shouldKeepTheCellsOfALineApartAndReturnToTheColumns() {
    assertEquals("a         7  leads", table.line("a", 7, "leads"));
    assertEquals("abcdefg   7  leads", table.line("abcdefg", 7, "leads"));
    assertEquals("abcdefghijk 7 leads", table.line("abcdefghijk", 7, "leads"));
  }

  @Test
  void shouldOmitAnEmptyHeader() {
    final Table facts = Table.labelled(6);
    facts.row("size", 3);

    assertEquals("size    3\n", facts.toString());
  }
}
