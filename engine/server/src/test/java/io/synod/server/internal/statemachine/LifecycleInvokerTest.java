package io.synod.server.internal.statemachine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.synod.api.Lifecycle;
import io.synod.test.StatelessMachine;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class LifecycleInvokerTest {
  private static final DirectBuffer MESSAGE = new UnsafeBuffer(new byte[1]);

  private final RuntimeException diskFailure = new IllegalStateException("the disk has failed");
  private final Machine machine = new Machine();
  private final LifecycleInvoker invoker =
      new LifecycleInvoker(
          new UserCode(machine),
          1,
          true,
          () -> 1,
          (buffer, offset, length) -> {
            throw diskFailure;
          });

  @Test
  void shouldReportEachLeadershipAfterItsRecoveredInstances() {
    invoker.onLeading(1, 5);
    invoker.update(4);
    assertEquals(List.of(), machine.roles);

    invoker.update(5);
    invoker.onFollowing();
    invoker.onLeading(1, 5);
    invoker.update(5);
    assertEquals(List.of(true, false, true), machine.roles);
  }

  @Test
  void shouldStopTheNodeIfTheEngineFailsInAnAppend() {
    invoker.onLeading(1, 0);
    machine.work = () -> invoker.append(MESSAGE, 0, 1);

    assertSame(diskFailure, assertThrows(RuntimeException.class, () -> invoker.doWork(0, 0)));
  }

  @Test
  void shouldStopTheNodeEvenIfTheStateMachineCatchesThatFailure() {
    invoker.onLeading(1, 0);
    machine.work = () -> assertThrows(RuntimeException.class, () -> invoker.append(MESSAGE, 0, 1));

    assertSame(diskFailure, assertThrows(RuntimeException.class, () -> invoker.doWork(0, 0)));
  }

  private static final class Machine extends StatelessMachine implements Lifecycle {
    final List<Boolean> roles = new ArrayList<>();
    Runnable work;

    @Override
    public Optional<Lifecycle> lifecycle() {
      return Optional.of(this);
    }

    @Override
    public void onRoleChange(final boolean isLeader) {
      roles.add(isLeader);
    }

    @Override
    public int doWork(final long nowNs) {
      work.run();
      return 0;
    }
  }
}
