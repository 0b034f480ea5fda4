package io.synod.bench.compare;

import io.synod.bench.report.PauseMeter.Pauses;
import io.synod.bench.report.StealTime;
import java.time.Duration;
import java.util.List;

/**
 * A reading of the CPU time of some processes, and of the noise on their hosts.
 *
 * @param cpuNs the total CPU time since the processes started.
 * @param stealShare the highest {@link StealTime#shareSince share of steal time} of a host since
 *     the previous reading, or -1 if it was not measured.
 * @param pauses the pauses of the hosts since the previous reading.
 */
record Usage(long cpuNs, double stealShare, Pauses pauses) {
  /** Reads only the CPU time of processes on this host. */
  static Usage of(final List<Long> pids) {
    final long cpuNs =
        pids.stream()
            .flatMap(pid -> ProcessHandle.of(pid).stream())
            .flatMap(process -> process.info().totalCpuDuration().stream())
            .mapToLong(Duration::toNanos)
            .sum();
    return new Usage(cpuNs, -1, Pauses.NONE);
  }

  Usage plus(final Usage other) {
    return new Usage(
        cpuNs + other.cpuNs, Math.max(stealShare, other.stealShare), pauses.plus(other.pauses));
  }
}
