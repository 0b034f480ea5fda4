package io.synod.server.internal.node.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.synod.api.StateMachine;
import io.synod.test.ChildJvm;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServiceBuildTest {
  @TempDir private Path directory;

  @Test
  void shouldNoticeAChangedClassOutsideTheStateMachinesJar() throws Exception {
    final String former = buildWith("former code");

    assertEquals(former, buildWith("former code"));
    assertNotEquals(former, buildWith("changed code"));
  }

  private String buildWith(final String code) throws IOException, InterruptedException {
    Files.writeString(directory.resolve("Service.class"), code);
    final List<String> command = ChildJvm.java();
    command.add("-cp");
    command.add(System.getProperty("java.class.path") + File.pathSeparator + directory);
    command.add(PrintBuild.class.getName());
    return ChildJvm.run(command, directory);
  }

  /** Prints the build of a state machine that has no code of its own, like an adapter. */
  static final class PrintBuild {
    private PrintBuild() {}

    public static void main(final String[] args) {
      final Object adapter =
          Proxy.newProxyInstance(
              PrintBuild.class.getClassLoader(),
              new Class<?>[] {StateMachine.class},
              (proxy, method, arguments) -> null);
      System.out.println(ServiceBuild.of((StateMachine) adapter));
    }
  }
}
