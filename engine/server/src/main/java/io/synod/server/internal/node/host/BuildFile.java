package io.synod.server.internal.node.host;

import io.synod.server.internal.replica.group.DeployedCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.function.Consumer;

/**
 * The file in a data directory that names the build with which the node last served its state. It
 * is not synced, because its loss only makes the next start more careful.
 */
final class BuildFile implements DeployedCode {
  static final String FILE_NAME = "service-build";

  private final Path file;
  private final int build;
  private final Consumer<String> warnings;
  private boolean isChanged;

  BuildFile(final Path dataDirectory, final int build, final Consumer<String> warnings) {
    this.build = build;
    this.warnings = warnings;
    file = dataDirectory.resolve(FILE_NAME);
    isChanged = !namesThisBuild();
  }

  @Override
  public int build() {
    return build;
  }

  @Override
  public boolean isChanged() {
    return isChanged;
  }

  @Override
  public void onLive() {
    if (!isChanged) {
      return;
    }
    isChanged = false;
    try {
      Files.writeString(file, contents());
    } catch (final IOException e) {
      warnings.accept(
          "cannot write "
              + file
              + ", so its next start will assume that the code has changed: "
              + e);
    }
  }

  private boolean namesThisBuild() {
    try {
      return Files.size(file) == contents().length() && Files.readString(file).equals(contents());
    } catch (final IOException e) {
      return false;
    }
  }

  private String contents() {
    return HexFormat.of().toHexDigits(build) + "\n";
  }
}
