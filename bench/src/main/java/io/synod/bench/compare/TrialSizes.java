package io.synod.bench.compare;

import java.util.List;

/**
 * The sizes that all trials of a comparison share.
 *
 * @param warmUpMs the warm-up before each steady load, and the maximum warm-up of other trials.
 * @param measuredMs how long each load or period is measured.
 * @param ratePerSecond the rate of commands in {@link Situation#LARGE_STATE} and {@link
 *     Situation#READS}.
 * @param sessions the largest number of sessions in {@link Situation#MANY_CLIENTS}.
 * @param statesMb the sizes of the state in {@link Situation#LARGE_STATE}.
 * @param orders the path of a LOBSTER file for the exchange, or null for a generated flow.
 */
record TrialSizes(
    long warmUpMs,
    long measuredMs,
    long ratePerSecond,
    int sessions,
    List<Integer> statesMb,
    String orders) {}
