package io.synod.aeron.internal;

import java.io.File;
import java.nio.file.Path;

/**
 * Stands for a directory of Aeron Cluster, and fails with its name if a service uses it. A null
 * would not do, because {@code new File(null, name)} silently means the working directory. No file
 * can exist below this path.
 */
public final class MissingDirectory extends File {
  /** Every error about a file below such a directory has this text in its message. */
  public static final String MARKER = "Cluster.context() has no ";

  private static final long serialVersionUID = 1L;

  private final transient ServiceOutput output;

  MissingDirectory(final String getter, final ServiceOutput output) {
    super("/dev/null", MARKER + getter + " on Synod");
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

  @Override
  public String getPath() {
    throw refusal();
  }

  @Override
  public String getCanonicalPath() {
    throw refusal();
  }

  @Override
  public boolean isDirectory() {
    throw refusal();
  }

  @Override
  public boolean canRead() {
    throw refusal();
  }

  @Override
  public boolean canWrite() {
    throw refusal();
  }

  @Override
  public boolean mkdir() {
    throw refusal();
  }

  @Override
  public String[] list() {
    throw refusal();
  }

  @Override
  public File[] listFiles() {
    throw refusal();
  }

  @Override
  public String toString() {
    return super.getPath();
  }

  private RuntimeException refusal() {
    return output.unsupported(
        new UnsupportedOperationException(super.getName() + ": " + ServiceContext.REMEDY));
  }
}
