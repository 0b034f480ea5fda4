package io.synod.server.internal.node.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.server.internal.storage.datadir.Disk;
import io.synod.server.internal.storage.datadir.NodeManifest;
import io.synod.server.internal.storage.datadir.StorageTimeouts;
import io.synod.server.internal.storage.datadir.TimedDisk;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StorageCheckTest {
  @TempDir private Path directory;
  private final List<String> faultsDuringSyncs = new ArrayList<>();
  private long nowNs;
  private long syncNs;
  private long cycles;
  private boolean isFailing;
  private TimedDisk journal;
  private StorageCheck check;

  @BeforeEach
  void create() throws IOException {
    Files.createFile(directory.resolve(NodeManifest.FILE_NAME));
    final Path driverFile = Files.createFile(directory.resolve("cnc.dat"));
    journal = new TimedDisk(new SlowDisk(), () -> nowNs);
    check =
        new StorageCheck(
            directory,
            driverFile,
            new SlowDisk(),
            journal::pendingNs,
            Map.of("counts", () -> cycles),
            () -> nowNs);
  }

  @Test
  void shouldTellASlowDiskFromAHungOneAndRecover() {
    syncNs = TimeUnit.SECONDS.toNanos(2);
    check.check();
    syncNs = 2 * StorageTimeouts.HUNG_DISK_NS;
    check.check();

    assertEquals(List.of("", StorageCheck.HUNG), faultsDuringSyncs);
    assertEquals("", check.fault());
  }

  @Test
  void shouldReportAHungSyncOfTheJournalAlthoughItsOwnSyncsReturn() throws IOException {
    syncNs = 2 * StorageTimeouts.HUNG_DISK_NS;
    journal.sync(directory);

    assertEquals(List.of(StorageCheck.HUNG), faultsDuringSyncs);
    assertEquals("", check.fault());
  }

  @Test
  void shouldNameEachFault() throws IOException {
    isFailing = true;
    assertFault("cannot write to data.dir");
    Files.delete(directory.resolve(NodeManifest.FILE_NAME));
    assertFault("has lost its data directory");
    Files.delete(directory.resolve("cnc.dat"));
    assertFault("has lost its Aeron directory");
  }

  @Test
  void shouldReportAThreadThatHasStoppedUntilItRunsAgain() {
    for (int i = 0; i < StorageCheck.MAX_MISSED_PINGS; i++) {
      check.check();
      assertEquals("", check.fault());
    }
    assertFault("has a dead or hung thread that counts");

    cycles++;
    check.check();
    assertEquals("", check.fault());
  }

  private void assertFault(final String start) {
    check.check();
    assertTrue(check.fault().startsWith(start), check.fault());
  }

  private final class SlowDisk implements Disk {
    @Override
    public void sync(final Path file, final FileChannel channel) throws IOException {
      if (isFailing) {
        throw new IOException("Input/output error");
      }
      nowNs += syncNs;
      faultsDuringSyncs.add(check.fault());
    }

    /** The check syncs no directory, so this is the journal's sync, during which a check passes. */
    @Override
    public void sync(final Path path) {
      nowNs += syncNs;
      syncNs = 0;
      check.check();
      faultsDuringSyncs.clear();
      faultsDuringSyncs.add(check.fault());
    }
  }
}
