package io.synod.server;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.synod.server.internal.storage.datadir.JournalException;
import io.synod.server.internal.storage.datadir.NodeManifest;
import io.synod.server.internal.storage.datadir.SealFile;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A file that cannot be read may be intact, so the operator must not be told to replace the node.
 */
class UnreadableFileTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {SealFile.FILE_NAME, NodeManifest.FILE_NAME})
  void shouldReportAnIoErrorAndStartOnceItHasPassed(final String name) throws IOException {
    try (TestCluster cluster = TestCluster.ofServers(directory, TestPorts.reserve(), 1)) {
      cluster.awaitLeader();
      final Path file = cluster.runner(1).config().dataDirectory().resolve(name);
      cluster.stop(1);
      final Path intact = Files.move(file, directory.resolve("intact"));

      // A directory can be opened but not read, and a link to itself cannot even be examined.
      Files.createDirectory(file);
      assertIoError(cluster);
      Files.delete(file);
      Files.createSymbolicLink(file, file);
      assertIoError(cluster);

      Files.move(intact, file, StandardCopyOption.REPLACE_EXISTING);
      cluster.start(1, false, new EchoMachine());
      cluster.awaitLeader();
    }
  }

  private static void assertIoError(final TestCluster cluster) {
    final JournalException refusal =
        assertThrows(JournalException.class, () -> cluster.start(1, false, new EchoMachine()));
    assertInstanceOf(IOException.class, refusal.getCause(), refusal::getMessage);
    assertFalse(refusal.getMessage().matches(".*(corrupt|replace).*"), refusal::getMessage);
  }
}
