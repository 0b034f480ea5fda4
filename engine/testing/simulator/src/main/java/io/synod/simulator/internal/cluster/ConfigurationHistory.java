package io.synod.simulator.internal.cluster;

import io.synod.paxos.Ballot;
import io.synod.paxos.Configuration;
import io.synod.paxos.ConfigurationCodec;
import io.synod.simulator.SimulationFailure;
import io.synod.simulator.internal.plan.ChangeFeature;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The configurations that have been chosen in a run. {@code SafetyChecker} derives them from the
 * durable votes, so the history may be ahead of every node.
 */
public final class ConfigurationHistory {
  private final List<Configuration> chosen = new ArrayList<>();

  private final Set<ChangeFeature> features = EnumSet.noneOf(ChangeFeature.class);

  ConfigurationHistory(final Configuration origin) {
    chosen.add(origin);
  }

  /** Returns the configuration that a value of the log holds, or null if it is not a change. */
  public static Configuration parse(final byte[] value) {
    return value != null && ConfigurationCodec.isChange(new UnsafeBuffer(value), 0, value.length)
        ? ConfigurationCodec.decode(value)
        : null;
  }

  public Configuration origin() {
    return chosen.get(0);
  }

  public Configuration latest() {
    return chosen.get(chosen.size() - 1);
  }

  /** Returns the chosen configurations in order, beginning with the one that has this number. */
  public List<Configuration> from(final int number) {
    return chosen.subList(number - 1, chosen.size());
  }

  /** Returns the configuration that a ballot belongs to, and fails the run if none is chosen. */
  public Configuration ofBallot(final long ballot) {
    final int number = Ballot.configuration(ballot);
    if (number > chosen.size()) {
      throw new SimulationFailure(
          "used a configuration that is not chosen: ballot=" + Ballot.format(ballot));
    }
    return chosen.get(number - 1);
  }

  /** Returns the configuration that governs an instance, as far as changes are chosen so far. */
  public Configuration governing(final long instance) {
    int index = chosen.size() - 1;
    while (index > 0 && chosen.get(index).instance() >= instance) {
      index--;
    }
    return chosen.get(index);
  }

  /** Returns true if a change has been chosen in an instance. */
  public boolean isChange(final long instance) {
    return instance > 0 && governing(instance + 1).instance() == instance;
  }

  /** Returns true if a configuration is one of the chosen ones. */
  public boolean contains(final Configuration configuration) {
    return configuration.number() <= chosen.size()
        && chosen.get(configuration.number() - 1).equals(configuration);
  }

  public void add(final Configuration next) {
    chosen.add(next);
  }

  /** Records that a situation has occurred, if the condition holds. */
  public void note(final ChangeFeature feature, final boolean condition) {
    if (condition) {
      features.add(feature);
    }
  }

  public Set<ChangeFeature> features() {
    return features;
  }
}
