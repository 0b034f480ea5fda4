package io.synod.bench.compare;

import java.io.IOException;
import java.nio.file.Path;

/** What the JVM of a trial runs. */
interface TrialProgram {
  /** Runs the trial, which keeps its files in an existing directory. */
  Outcome run(Path directory) throws IOException, InterruptedException;
}
