package io.synod.examples.quickstart;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CounterExampleTest {

  @Test
  void shouldCountWhenRun(@TempDir final Path directory) throws Exception {
    final PrintStream before = System.out;
    final ByteArrayOutputStream printed = new ByteArrayOutputStream();
    System.setOut(new PrintStream(printed, true, StandardCharsets.UTF_8));
    try {
      CounterExample.main(new String[] {directory.toString()});
    } finally {
      System.setOut(before);
    }

    final List<String> lines =
        printed.toString(StandardCharsets.UTF_8).lines().filter(l -> l.startsWith("cou")).toList();
    assertEquals(
        List.of("counter = 1", "counter = 2", "counter = 3", "counter = 4", "counter = 5"), lines);
  }
}
