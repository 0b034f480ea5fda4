package io.synod.aeron.internal;

import java.io.File;
import java.nio.file.Path;

/**
 * Stands for a directory of Aeron Cluster, and fails with its name if a service uses it. A null
 * would not do, because {@code new File(null, name)} silently means the working directory. No file
 * can exist below this path.
 */
final class MissingDirectory extends File {
  private static final long serialVersionUID = 1L;

  private final transient ServiceOutput output;

  MissingDirectory(final String getter, final ServiceOutput output) {
    super("/dev/null", "Cluster.context() has no " + getter + " on Synod");
    this.output = output;
  }

  @Override
  public String getName() {
    throw refusal();
  }

  @Override
  public String getParent() {
    throw refusal();
  }

  @Override
  public String getAbsolutePath() {
    throw refusal();
  }

  @Override
  public Path toPath() {
    throw refusal();
  }

  @Override
  public boolean exists() {
    throw refusal();
  }

  private RuntimeException refusal() {
    return output.unsupported(
        new UnsupportedOperationException(super.getName() + ": " + ServiceContext.REMEDY));
  }
}
