package io.synod.bench.compare;

import java.util.List;

/**
 * The sizes that all trials of a comparison share.
 *
 * @param warmUpMs the maximum warm-up.
 * @param measuredMs how long each load or period is measured.
 * @param ratePerSecond the rate of {@link Situation#LARGE_STATE}.
 * @param sessions the largest number of sessions in {@link Situation#MANY_CLIENTS}.
 * @param lossPercent the share of the packets that {@link Situation#LOSS} drops.
 * @param statesMb the sizes of the state in {@link Situation#LARGE_STATE}.
 */
record TrialSizes(
    long warmUpMs,
    long measuredMs,
    long ratePerSecond,
    int sessions,
    double lossPercent,
    List<Integer> statesMb) {}
