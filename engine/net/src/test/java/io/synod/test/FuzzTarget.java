package io.synod.test;

import java.io.IOException;
import java.util.List;

/** Code under coverage-guided fuzzing. A target repairs checksums, so that inputs get past them. */
public interface FuzzTarget {
  /** Returns valid inputs from which the fuzzer starts. */
  List<byte[]> seeds() throws IOException;

  /**
   * Processes one input. Anything that this throws is a finding.
   *
   * @return whether the code under test accepted the input, which it must do for every seed.
   */
  boolean run(byte[] input) throws IOException;
}
