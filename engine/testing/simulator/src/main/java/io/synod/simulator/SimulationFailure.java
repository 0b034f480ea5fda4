package io.synod.simulator;

import java.util.regex.Pattern;

/**
 * Reports that a check failed in a {@link Simulation}. Test frameworks treat it as a failed
 * assertion.
 */
public final class SimulationFailure extends AssertionError {
  private static final long serialVersionUID = 1L;

  private static final Pattern NAMED = Pattern.compile("\\b\\w+=.*");

  /** Creates a failure with a description of the violation. */
  public SimulationFailure(final String violation) {
    super(violation);
  }

  /**
   * Returns the first line of the message without its details, such as node ids and instances. Runs
   * that fail the same check return equal strings.
   */
  public String rule() {
    final String line = getMessage().lines().findFirst().orElse("");
    return NAMED.matcher(line).replaceFirst("").replaceAll("\\d+", "N");
  }

  /** Creates a failure with a description of the violation and the exception that revealed it. */
  public SimulationFailure(final String violation, final Throwable cause) {
    super(violation, cause);
  }
}
