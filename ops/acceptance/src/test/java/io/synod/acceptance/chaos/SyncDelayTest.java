package io.synod.acceptance.chaos;

import static io.synod.test.Await.await;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.CompletionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SyncDelayTest {
  @TempDir private Path directory;

  @ParameterizedTest
  @ValueSource(strings = {"fsync", "fdatasync", "msync"})
  @Timeout(60)
  void shouldBlockASyncUntilTheDelayIsRemoved(final String call) throws Exception {
    try {
      SyncDelay.probe();
    } catch (final CompletionException e) {
      abort(e.getMessage());
    }
    final SyncDelay delay = new SyncDelay(directory.resolve("delay"));
    delay.set(Long.MAX_VALUE);
    assertFalse(delay.hasDelayed());
    final FutureTask<Void> sync = new FutureTask<>(() -> sync(delay, call));
    new Thread(sync).start();
    await(() -> delay.hasDelayed() || sync.isDone());
    assertThrows(TimeoutException.class, () -> sync.get(50, TimeUnit.MILLISECONDS));

    delay.set(0);

    sync.get();
  }

  private Void sync(final SyncDelay delay, final String call) throws IOException {
    delay.install();
    try (FileChannel file = FileChannel.open(directory.resolve("file"), CREATE, READ, WRITE)) {
      if (call.equals("msync")) {
        file.map(FileChannel.MapMode.READ_WRITE, 0, 1).force();
      } else {
        file.force(call.equals("fsync"));
      }
    }
    return null;
  }
}
