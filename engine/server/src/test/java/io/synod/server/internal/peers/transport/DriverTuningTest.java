package io.synod.server.internal.peers.transport;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.aeron.Aeron;
import io.aeron.Publication;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.synod.server.internal.config.NetworkTap;
import io.synod.test.TestPorts;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class DriverTuningTest {
  private static final int PORT = TestPorts.reserve(1);
  private static final String CHANNEL = "aeron:udp?term-length=64k|endpoint=127.0.0.1:" + PORT;

  private final String original = System.getProperty(DriverTuning.PROPERTY);

  @AfterEach
  void restoreProperty() {
    if (original == null) {
      System.clearProperty(DriverTuning.PROPERTY);
    } else {
      System.setProperty(DriverTuning.PROPERTY, original);
    }
  }

  @ParameterizedTest
  @CsvSource({"true, true", "true, false", "false, true"})
  void shouldAlwaysValidateAndTuneOnlyIfEnabled(
      final boolean property, final boolean setting, @TempDir final Path directory)
      throws Exception {
    System.setProperty(DriverTuning.PROPERTY, Boolean.toString(property));
    final DriverGuard guard = new DriverGuard(1 << 20, null, NetworkTap.NONE);
    final DriverTuning tuning = new DriverTuning(guard, setting);
    final MediaDriver.Context context =
        new MediaDriver.Context()
            .threadingMode(ThreadingMode.INVOKER)
            .aeronDirectoryName(directory.resolve("aeron").toString());
    try (MediaDriver driver = DriverGuard.launch(tuning.configure(context));
        Aeron aeron =
            Aeron.connect(
                new Aeron.Context()
                    .aeronDirectoryName(driver.aeronDirectoryName())
                    .useConductorAgentInvoker(true)
                    .driverAgentInvoker(driver.sharedAgentInvoker()));
        DatagramSocket attacker = new DatagramSocket()) {
      final DriverDutyCycle cycle = tuning.newDutyCycle(driver, InvokedAgent.of(aeron));
      final Subscription subscription = aeron.addSubscription(CHANNEL, 1);
      final Publication publication = aeron.addExclusivePublication(CHANNEL, 1);
      while (subscription.poll((buffer, offset, length, header) -> {}, 1) == 0) {
        publication.offer(new UnsafeBuffer(new byte[1]));
        cycle.doWork(System.nanoTime(), true);
      }
      final byte[] garbage = new byte[64];
      Arrays.fill(garbage, (byte) -1);
      attacker.send(new DatagramPacket(garbage, 64, InetAddress.getLoopbackAddress(), PORT));
      while (guard.dropped(DatagramDrop.MALFORMED) == 0) {
        cycle.doWork(System.nanoTime(), false);
      }

      final boolean isTuned = property && setting;
      assertEquals(isTuned ? TunedDutyCycle.class : StockDutyCycle.class, cycle.getClass());
      assertEquals(!isTuned, hasStockSocketList(driver));
    }
  }

  @Test
  void shouldRejectAValueThatIsNotBoolean() {
    System.setProperty(DriverTuning.PROPERTY, "off");

    assertThrows(IllegalArgumentException.class, DriverTuning::isAllowed);
  }

  private static boolean hasStockSocketList(final MediaDriver driver) throws Exception {
    return socketLists(driver).get(0).getClass() == ArrayList.class;
  }

  /** Returns the sender's and the receiver's sockets. */
  static List<List<?>> socketLists(final MediaDriver driver) throws ReflectiveOperationException {
    final List<List<?>> lists = new ArrayList<>();
    AeronInternals.replaceSocketLists(
        driver.sharedAgentInvoker().agent(),
        list -> {
          lists.add(list);
          return list;
        });
    return lists;
  }
}
