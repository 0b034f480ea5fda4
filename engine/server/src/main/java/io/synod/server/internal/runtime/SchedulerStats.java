package io.synod.server.internal.runtime;

import java.io.IOException;
import java.io.RandomAccessFile;
import org.agrona.CloseHelper;

/**
 * Reads a thread's scheduler statistics without allocating. Linux reports the time on a core, the
 * time in the run queue and the number of time slices (see {@code
 * Documentation/scheduler/sched-stats.rst}). One thread uses an instance.
 */
public class SchedulerStats implements AutoCloseable {
  private final String path;
  private final byte[] text = new byte[128];
  private RandomAccessFile file;
  private boolean isUnavailable;
  private int position;
  private long waitedNs;
  private long switches;

  SchedulerStats() {
    this("/proc/thread-self/schedstat");
  }

  public SchedulerStats(final String path) {
    this.path = path;
  }

  /** Updates the values. Returns false if the system does not report them. */
  public boolean read() {
    if (isUnavailable) {
      return false;
    }
    try {
      if (file == null) {
        file = new RandomAccessFile(path, "r");
      }
      file.seek(0);
      final int length = file.read(text);
      position = 0;
      nextNumber(length);
      waitedNs = nextNumber(length);
      switches = nextNumber(length);
    } catch (final IOException e) {
      switches = 0;
    }
    // A kernel that collects no statistics reports zeros, although the thread has run.
    if (switches == 0) {
      close();
    }
    return !isUnavailable;
  }

  /** Returns the total time for which the thread was runnable while another had its core. */
  public long waitedNs() {
    return waitedNs;
  }

  /** Returns how often the scheduler has switched to the thread. */
  long switches() {
    return switches;
  }

  @Override
  public void close() {
    isUnavailable = true;
    CloseHelper.quietClose(file);
  }

  private long nextNumber(final int length) {
    long value = 0;
    for (; position < length && text[position] >= '0' && text[position] <= '9'; position++) {
      value = value * 10 + (text[position] - '0');
    }
    position++;
    return value;
  }
}
