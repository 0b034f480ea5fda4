package io.synod.server.internal.node.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BuildFileTest {
  private final List<String> warnings = new ArrayList<>();
  @TempDir private Path directory;

  @Test
  void shouldRememberOnlyABuildThatHasServed() {
    start(1).onLive();
    assertTrue(start(2).isChanged());
    assertTrue(start(2).isChanged());
    assertFalse(start(1).isChanged());

    start(2).onLive();
    assertTrue(start(1).isChanged());
  }

  @Test
  void shouldWarnAndAssumeAChangeIfTheFileIsUnusable() throws IOException {
    Files.createDirectory(directory.resolve(BuildFile.FILE_NAME));
    start(1).onLive();

    assertEquals(1, warnings.size());
    assertTrue(start(1).isChanged());
  }

  private BuildFile start(final int build) {
    return new BuildFile(directory, build, warnings::add);
  }
}
