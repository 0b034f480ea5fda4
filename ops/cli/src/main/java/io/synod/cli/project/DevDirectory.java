package io.synod.cli.project;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import io.synod.cli.IdentityOption;
import io.synod.cli.UserException;
import io.synod.cli.cert.ClusterDirectory;
import io.synod.cli.cert.PrivateDirectory;
import io.synod.server.internal.config.NodeSettings;
import io.synod.server.internal.config.Setting;
import io.synod.server.internal.storage.datadir.Directories;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;

/** The files of {@code synod dev} in a project's {@code target/cluster}, which one run locks. */
final class DevDirectory implements AutoCloseable {
  static final List<Integer> IDS = List.of(1, 2, 3);

  /** The settings on which the command or the directory's layout depends. */
  static final List<Setting<?>> RESERVED =
      List.of(
          NodeSettings.CLUSTER_ID,
          NodeSettings.NODE_ID,
          NodeSettings.MEMBERS,
          NodeSettings.JOIN,
          NodeSettings.DATA_DIR,
          NodeSettings.BOOTSTRAP,
          NodeSettings.HTTP_PORT,
          NodeSettings.TLS_CERTIFICATE_FILE,
          NodeSettings.ADMIN_READ_TOKEN_FILE);

  private static final int TOKEN_LENGTH = 32;

  private final Path path;
  private final FileChannel lock;

  DevDirectory(final Path project) throws IOException {
    path = project.resolve("target/cluster").normalize();
    final Path lockFile = path.resolve("dev.lock");
    if (Files.exists(path) && Files.notExists(lockFile)) {
      throw new UserException(
          path + " was not created by synod dev, which would delete its data: move it away");
    }
    Files.createDirectories(path);
    lock = FileChannel.open(lockFile, CREATE, WRITE);
    if (!tryLock()) {
      lock.close();
      throw new UserException("another synod dev is using " + path + ": stop that one first");
    }
  }

  private boolean tryLock() throws IOException {
    try {
      return lock.tryLock() != null;
    } catch (final OverlappingFileLockException e) {
      return false;
    }
  }

  Path path() {
    return path;
  }

  Path adminToken() {
    return path.resolve(ClusterDirectory.ADMIN_TOKEN);
  }

  /** Returns a node's data directory if the suffix is empty, and otherwise a file beside it. */
  Path node(final int id, final String suffix) {
    return path.resolve("node-" + id + suffix);
  }

  boolean hasData() {
    return IDS.stream().anyMatch(id -> Files.exists(node(id, "")));
  }

  void deleteData() throws IOException {
    for (final int id : IDS) {
      Directories.delete(node(id, ""));
      Files.deleteIfExists(node(id, ".log"));
    }
  }

  /**
   * Copies a jar and the libraries that its manifest names, and returns the copy. The user can then
   * build the project while the nodes run, and a restarted node has the same code as the others.
   */
  Path copyApplication(final Path jar) throws IOException {
    final Path copy = path.resolve("application");
    Directories.delete(copy);
    Files.createDirectories(copy.resolve("lib"));
    if (Files.isDirectory(jar.resolveSibling("lib"))) {
      try (Stream<Path> libraries = Files.list(jar.resolveSibling("lib"))) {
        for (final Path library : libraries.toList()) {
          Files.copy(library, copy.resolve("lib").resolve(library.getFileName()));
        }
      }
    }
    return Files.copy(jar, copy.resolve(jar.getFileName()));
  }

  /** Writes the settings of the clients and of the nodes, and an admin token if there is none. */
  void writeSettings(final String members) throws IOException {
    final String cluster = "cluster.id=1\nmembers=" + members + "\n";
    Files.writeString(path.resolve(IdentityOption.SETTINGS_FILE), cluster);
    for (final int id : IDS) {
      Files.writeString(
          node(id, ".properties"),
          """
          # synod dev writes this file at each start. Use its option --set to change a setting.
          %snode.id=%d
          data.dir=%s
          admin.token.file=%s
          profile=small
          feed.readers=*
          """
              .formatted(cluster, id, node(id, "").toAbsolutePath(), ClusterDirectory.ADMIN_TOKEN));
    }
    if (Files.notExists(adminToken())) {
      final byte[] token = new byte[TOKEN_LENGTH];
      new SecureRandom().nextBytes(token);
      new PrivateDirectory(path)
          .write(ClusterDirectory.ADMIN_TOKEN, HexFormat.of().formatHex(token) + "\n");
    }
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
