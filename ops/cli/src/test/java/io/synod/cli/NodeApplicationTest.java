package io.synod.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Application;
import io.synod.api.Authoriser;
import io.synod.api.StateMachine;
import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import io.synod.server.NodeApplication;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
class NodeApplicationTest {

  /** Admits any client that gives a name, and accepts commands only from alice. */
  public static class Guarded implements NodeApplication {
    @Override
    public String name() {
      return "guarded";
    }

    @Override
    public StateMachine createStateMachine() {
      return new SumMachine();
    }

    @Override
    public Optional<Authoriser> authoriser() {
      return Optional.of(
          (operation, principal, buffer, offset, length) ->
              principal.equals("alice") ? null : principal + " may not add");
    }
  }

  /** Cannot create its authoriser. */
  public static final class Broken extends Guarded {
    @Override
    public Optional<Authoriser> authoriser() {
      throw new UserException("no policy is configured");
    }
  }

  /** The node is supervised and the application renamed, because both copy what they are given. */
  @Test
  void shouldRunTheChecksOfAnApplication(@TempDir final Path directory) throws Exception {
    final String address = TestPorts.endpoint();
    final String members = "--set=members=1=" + address;
    final FutureTask<CommandRun> node =
        new FutureTask<>(
            () ->
                CommandRun.of(
                    "node",
                    "--supervised",
                    members,
                    "--set=cluster.id=1",
                    "--set=node.id=1",
                    "--set=profile=small",
                    "--data-dir=" + directory,
                    "--application=other=" + Guarded.class.getName()));
    final Thread thread = new Thread(node);
    thread.start();
    try {
      final CommandRun bootstrap =
          CommandRun.of(
              "bootstrap", members, "--set=cluster.id=1", "--set=profile=small", "--timeout=60s");
      assertEquals(0, bootstrap.exitCode(), bootstrap.err());
      add(new ClientContext().clusterId(1).ingressEndpoints(address), "alice");
      final ClientContext second = new ClientContext().clusterId(1).ingressEndpoints(address);
      final Exception refusal = assertThrows(Exception.class, () -> add(second, "bob"));
      assertTrue(refusal.getMessage().contains("bob may not add"), refusal.toString());
    } finally {
      thread.interrupt();
      thread.join();
    }
    assertEquals(0, node.get().exitCode(), node.get().err());
  }

  /** A failure after the bootstrap would leave the cluster without this member. */
  @Test
  void shouldFailBeforeItWaitsForTheBootstrap(@TempDir final Path directory) {
    assertFails(directory, "no policy is configured", "--application=" + Broken.class.getName());
  }

  @Test
  void shouldNotRunAStateMachineWithoutTheChecksOfItsApplication(@TempDir final Path directory)
      throws IOException {
    final Path services = Files.createDirectories(directory.resolve("META-INF/services"));
    Files.writeString(services.resolve(Application.class.getName()), Guarded.class.getName());
    assertFails(
        directory.resolve("data"),
        "use --application=guarded",
        "--class-path=" + directory,
        "--application=guarded=" + SumMachine.class.getName());
  }

  private static void assertFails(final Path data, final String message, final String... options) {
    final List<String> arguments = new ArrayList<>(List.of("node", "--supervised"));
    arguments.add("--set=members=1=" + TestPorts.endpoint());
    arguments.addAll(List.of("--set=cluster.id=1", "--set=node.id=1", "--data-dir=" + data));
    arguments.addAll(List.of(options));
    final CommandRun run =
        assertTimeoutPreemptively(
            Duration.ofSeconds(15), () -> CommandRun.of(arguments.toArray(String[]::new)));
    assertEquals(1, run.exitCode(), run.err());
    assertTrue(run.err().contains(message), run.err());
  }

  private static void add(final ClientContext context, final String name) throws Exception {
    try (SynodClient client = SynodClient.connect(context.name(name))) {
      client.call(SumMachine.command(1), 0, Long.BYTES, Duration.ofSeconds(60));
    }
  }
}
