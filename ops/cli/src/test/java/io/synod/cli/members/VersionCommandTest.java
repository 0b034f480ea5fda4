package io.synod.cli.members;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VersionCommandTest {
  @ParameterizedTest
  @CsvSource({
    "3,  3, no node needs the code of a version before 3",
    "3,  2, keep the code from version 2 for the snapshots or the journal of node 2:",
    "1,  2, 'keep the code from version 1 for the snapshots or the journal of node 1, node 2:'",
    "3, -1, keep the code of earlier versions: no report from node 2"
  })
  void shouldSayWhetherOldCodeIsNeeded(final long first, final long second, final String expected) {
    final String text = VersionCommand.ListVersions.describeOldCode(3, Map.of(1, first, 2, second));
    assertTrue(text.startsWith(expected), text);
  }
}
