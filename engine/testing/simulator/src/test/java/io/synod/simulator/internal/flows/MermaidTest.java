package io.synod.simulator.internal.flows;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.simulator.internal.report.SequenceDiagram;
import io.synod.simulator.internal.report.SequenceDiagram.Format;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MermaidTest {
  @Test
  void shouldWriteEntitiesWhenCharactersHaveAMeaning() {
    final SequenceDiagram diagram = new SequenceDiagram("Paxos: it's basic; #1", List.of("A", "B"));
    diagram.note("one; two #3");
    assertEquals(
        """
        ---
        title: 'Paxos: it''s basic; #1'
        ---
        sequenceDiagram
          participant P0 as A
          participant P1 as B
          Note over P0,P1: one#59; two #35;3
        """,
        diagram.render(Format.MERMAID));
  }

  @ParameterizedTest
  @EnumSource(Flow.class)
  void shouldQuoteTheTitleAndEndNoStatementWithinWords(final Flow flow) {
    final String diagram = flow.run().render(Format.MERMAID);
    assertTrue(diagram.startsWith("---\ntitle: '" + flow.title() + "'\n---\n"), diagram);
    final String statements = diagram.substring(diagram.indexOf("sequenceDiagram"));
    assertTrue(!statements.replace("#59;", "").contains(";"), diagram);
  }
}
