package io.synod.server;

import io.synod.server.internal.config.NodeSettings;
import io.synod.test.FuzzTarget;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** Settings files. Bad ones must be refused with an {@link IllegalArgumentException}. */
public final class SettingsFuzzTarget implements FuzzTarget {
  private static final String REQUIRED =
      "cluster.id=1\nnode.id=1\ndata.dir=data\nmembers=1=127.0.0.1:9000,2=127.0.0.2:9000/witness,3=127.0.0.3:9000\n";

  private final Path file;

  /** Uses a scratch directory. */
  public SettingsFuzzTarget(final Path directory) {
    file = directory.resolve("node.properties");
  }

  /** One seed for each setting with a default. */
  @Override
  public List<byte[]> seeds() {
    return NodeSettings.all().stream()
        .filter(setting -> setting.defaultValue() != null && !namesAFile(setting.name()))
        .map(setting -> setting.name() + "=" + new NodeContext().get(setting.name()))
        .map(line -> (REQUIRED + line).getBytes(StandardCharsets.UTF_8))
        .toList();
  }

  @Override
  public boolean run(final byte[] input) throws IOException {
    if (namesAFile(new String(input, StandardCharsets.ISO_8859_1))) {
      return false;
    }
    Files.deleteIfExists(file);
    Files.write(file, input);
    try {
      NodeContext.load(file).config().asText();
      return true;
    } catch (final IllegalArgumentException expected) {
      // A subclass comes from a library, and its message does not name the setting.
      if (expected.getClass() != IllegalArgumentException.class) {
        throw expected;
      }
      return false;
    }
  }

  /** The fuzzer must not make the node read arbitrary files. */
  private static boolean namesAFile(final String settings) {
    return settings.contains(".file");
  }
}
