package io.synod.bench.compare;

import java.util.Map;

/**
 * The sizes that all trials of a comparison share.
 *
 * @param warmUpMs the maximum warm-up.
 * @param measuredMs how long each load or period is measured.
 * @param ratePerSecond the rate of an open loop, or 0 if the situation chooses it.
 * @param sessions the largest number of sessions in {@link Situation#MANY_CLIENTS}.
 * @param idleSessions the number of sessions in {@link Situation#IDLE_SESSIONS}.
 * @param lossPercent the share of the packets that {@link Situation#LOSS} drops.
 * @param adapters the shell command of each client in {@link Situation#CLIENTS}, by its name.
 */
record Workload(
    long warmUpMs,
    long measuredMs,
    long ratePerSecond,
    int sessions,
    int idleSessions,
    double lossPercent,
    Map<String, String> adapters) {}
