package io.synod.server.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.test.ChildJvm;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("thorough")
class LocalFaultsTest {
  /** The state fills three quarters of the heap, and later all of it. */
  static final class Service {
    private static final List<Object> STATE = new ArrayList<>();

    public static void main(final String[] arguments) {
      final Runtime runtime = Runtime.getRuntime();
      STATE.add(new byte[(int) (runtime.maxMemory() * 0.75) >> 12][1 << 12]);
      final boolean[] areLocal = {
        isLocal(() -> new byte[1 << 30]),
        isLocal(() -> ByteBuffer.allocateDirect(1 << 30)),
        isLocal(() -> ByteBuffer.allocateDirect(1 << 20)),
        isLocal(() -> new byte[100_000])
      };
      STATE.clear();
      System.out.print(Arrays.toString(areLocal));
    }

    private static boolean isLocal(final Supplier<Object> allocation) {
      try {
        while (true) {
          STATE.add(allocation.get());
        }
      } catch (final OutOfMemoryError e) {
        return LocalFaults.isLocal(e);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"Serial", "Parallel", "G1", "Z"})
  void shouldTellAFalseLengthFromExhaustedMemory(final String collector, @TempDir final Path folder)
      throws Exception {
    final List<String> options = List.of("-Xmx256m", "-XX:+Use" + collector + "GC");

    final String output = ChildJvm.run(ChildJvm.command(options, Service.class), folder);

    assertTrue(output.endsWith("[false, false, true, true]"), output);
  }
}
