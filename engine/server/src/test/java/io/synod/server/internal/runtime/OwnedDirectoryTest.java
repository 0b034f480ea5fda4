package io.synod.server.internal.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OwnedDirectoryTest {
  @TempDir private Path temporary;

  @Test
  void shouldRemoveOnlyTheDirectoriesOfDeadProcesses() throws IOException {
    final OwnedDirectory living = OwnedDirectory.unique(temporary, "1");
    Files.createDirectory(living.path());
    final Path dead = leftOver(living);
    final OwnedDirectory next = OwnedDirectory.unique(temporary, "2");
    assertTrue(Files.exists(living.path()));
    assertTrue(Files.exists(lockOf(living.path())));
    assertNull(OwnedDirectory.take(living.path()));
    assertFalse(Files.exists(dead));
    assertFalse(Files.exists(lockOf(dead)));
    next.close();
    living.close();
    try (Stream<Path> left = Files.list(temporary)) {
      assertEquals(List.of(), left.toList());
    }
  }

  @Test
  void shouldNotFollowLinksWhenRemovingLeftovers() throws IOException {
    final Path precious = Files.createDirectory(temporary.resolve("precious"));
    Files.createFile(precious.resolve("file"));
    try (OwnedDirectory living = OwnedDirectory.unique(temporary, "1")) {
      final Path dead = leftOver(living);
      Files.createSymbolicLink(dead.resolve("link"), precious);
      OwnedDirectory.unique(temporary, "2").close();
      assertFalse(Files.exists(dead));
    }
    assertTrue(Files.exists(precious.resolve("file")));
  }

  @Test
  void shouldKeepItsLockIfAnotherClassLoaderRemovesLeftovers() throws Exception {
    final URL[] classPath =
        Stream.of(OwnedDirectory.class, CloseHelper.class)
            .map(type -> type.getProtectionDomain().getCodeSource().getLocation())
            .toArray(URL[]::new);
    try (OwnedDirectory living = OwnedDirectory.unique(temporary, "1");
        URLClassLoader loader = new URLClassLoader(classPath, null)) {
      final Method unique =
          loader
              .loadClass(OwnedDirectory.class.getName())
              .getMethod("unique", Path.class, String.class);
      ((AutoCloseable) unique.invoke(null, temporary, "2")).close();

      final Object inode = Files.getAttribute(lockOf(living.path()), "unix:ino");
      assertTrue(
          Files.readAllLines(Path.of("/proc/locks")).stream()
              .anyMatch(lock -> lock.contains(":" + inode + " ")));
    }
  }

  private static Path leftOver(final OwnedDirectory living) throws IOException {
    final Path dead = living.path().resolveSibling(living.path().getFileName() + "dead");
    Files.createDirectory(dead);
    Files.createFile(dead.resolve("cnc.dat"));
    Files.createFile(lockOf(dead));
    return dead;
  }

  private static Path lockOf(final Path directory) {
    return directory.resolveSibling(directory.getFileName() + ".lock");
  }
}
