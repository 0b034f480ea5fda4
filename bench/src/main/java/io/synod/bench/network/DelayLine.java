package io.synod.bench.network;

import io.synod.cli.UserException;
import io.synod.server.internal.runtime.Libc;
import io.synod.server.internal.runtime.NativeLibraries;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import jnr.ffi.LibraryLoader;
import jnr.ffi.annotations.IgnoreError;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.SleepingIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads the packets of a TUN device, drops some at random, and writes the others back in order
 * after half a round trip. Its thread wakes at short intervals, and not for each packet, so that it
 * leaves the cores to the nodes. A packet is therefore never early, but up to two intervals late.
 */
public final class DelayLine implements AutoCloseable {
  /** The default MTU of a TUN device. */
  private static final int MTU = 1500;

  private static final int SLOTS = 1 << 15;
  private static final long MAX_INTERVAL_NS = TimeUnit.MICROSECONDS.toNanos(100);
  private static final int INTERVALS_PER_ROUND_TRIP = 20;

  private static final int O_NONBLOCK = 0x800;
  private static final long TUNSETIFF = 0x400454CA;
  private static final short IFF_TUN_NO_PI = 0x1001;
  private static final int IFREQ_LENGTH = 40;
  private static final int IFREQ_FLAGS_OFFSET = 16;
  private static final int SCHED_FIFO = 1;

  /** The functions of the C library that only the delay line needs. JNR binds them by name. */
  public interface Calls {
    int ioctl(int descriptor, long request, byte[] argument);

    int sched_setscheduler(int thread, int policy, int[] priority);

    @IgnoreError
    long read(int descriptor, long address, long length);

    @IgnoreError
    long write(int descriptor, long address, long length);
  }

  private final Libc libc = NativeLibraries.load();
  private final Calls calls = LibraryLoader.create(Calls.class).failImmediately().load("c");
  private final int descriptor;
  private final AgentRunner runner;

  /** Attaches to an existing device, and starts the thread. */
  DelayLine(final String device, final EmulatedNetwork network) {
    descriptor = libc.open("/dev/net/tun", Libc.O_RDWR | O_NONBLOCK);
    final ByteBuffer request = ByteBuffer.allocate(IFREQ_LENGTH).order(ByteOrder.nativeOrder());
    request.put(device.getBytes(StandardCharsets.US_ASCII));
    request.putShort(IFREQ_FLAGS_OFFSET, IFF_TUN_NO_PI);
    if (descriptor < 0 || calls.ioctl(descriptor, TUNSETIFF, request.array()) < 0) {
      throw new UserException("cannot open /dev/net/tun: " + NativeLibraries.lastError());
    }
    final long roundTripNs = TimeUnit.MILLISECONDS.toNanos(network.roundTripMs());
    runner =
        new AgentRunner(
            new SleepingIdleStrategy(
                Math.min(MAX_INTERVAL_NS, roundTripNs / INTERVALS_PER_ROUND_TRIP)),
            Throwable::printStackTrace,
            null,
            new RelayAgent(roundTripNs / 2, network.lossPercent() / 100));
    AgentRunner.startOnThread(runner);
  }

  @Override
  public void close() {
    runner.close();
    libc.close(descriptor);
  }

  private final class RelayAgent implements Agent {
    private final UnsafeBuffer packets = new UnsafeBuffer(ByteBuffer.allocateDirect(SLOTS * MTU));
    private final long[] lengths = new long[SLOTS];
    private final long[] dueNs = new long[SLOTS];
    private final SplittableRandom random = new SplittableRandom();
    private final long delayNs;
    private final double lossShare;
    private long head;
    private long tail;

    RelayAgent(final long delayNs, final double lossShare) {
      this.delayNs = delayNs;
      this.lossShare = lossShare;
    }

    /** A network does not wait for a core. Without the privilege, the thread may have to. */
    @Override
    public void onStart() {
      calls.sched_setscheduler(0, SCHED_FIFO, new int[] {1});
    }

    @Override
    public int doWork() {
      final long nowNs = System.nanoTime();
      for (; head < tail && nowNs - dueNs[slot(head)] >= 0; head++) {
        calls.write(descriptor, address(head), lengths[slot(head)]);
      }
      long length;
      while (tail - head < SLOTS && (length = calls.read(descriptor, address(tail), MTU)) > 0) {
        if (random.nextDouble() >= lossShare) {
          lengths[slot(tail)] = length;
          dueNs[slot(tail++)] = System.nanoTime() + delayNs;
        }
      }
      return 0;
    }

    @Override
    public String roleName() {
      return "delay-line";
    }

    private long address(final long position) {
      return packets.addressOffset() + (long) slot(position) * MTU;
    }

    private int slot(final long position) {
      return (int) position & (SLOTS - 1);
    }
  }
}
