package io.synod.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.Identity;
import io.synod.pki.TemporaryAuthority;
import io.synod.test.ChildJvm;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A short command does only the work that it needs, at its start and at its exit. */
@Tag("thorough")
class CommandStartTest {
  @TempDir private Path directory;

  @Test
  void shouldBuildOnlyTheCommandsThatTheArgumentsNeed() {
    assertEquals(Set.of(), commands("--version"));
    assertEquals(Set.of(), commands("-V"));
    assertEquals(Set.of("status"), commands("status", "--json"));
    assertEquals(Set.of("status"), commands("--debug", "status"));
    assertEquals(commands(), commands("--help"));
    assertEquals(commands(), commands("--version", "--help"));
    assertEquals(commands(), commands("help", "status"));
    assertTrue(CommandRun.of("--version").out().startsWith("synod "));
  }

  @Test
  void shouldNotReadThePublicAuthoritiesWithoutTls() throws Exception {
    assertFalse(classesOfStatus().contains("sun.security.ssl.TrustStoreManager "));
  }

  @Test
  void shouldNotInitialiseLoggingWithTls() throws Exception {
    final Path operator =
        new TemporaryAuthority(directory, 1).issue(Identity.Role.OPERATOR, "admin");
    assertFalse(classesOfStatus("--identity=" + operator).contains("ch.qos.logback."));
  }

  @Test
  void shouldEndTheThreadThatWouldDelayTheExit() throws Exception {
    final String output =
        ChildJvm.run(ChildJvm.command(List.of(), Exit.class, TestPorts.endpoint()), directory);
    assertTrue(output.endsWith("ended"), output);
  }

  @Test
  void shouldFailIfItsOutputFileCannotBeWritten() throws Exception {
    final List<String> version = ChildJvm.command(List.of(), Synod.class, "--version");
    final Process process =
        new ProcessBuilder(ChildJvm.after(": >out && exec 1<out", version))
            .directory(directory.toFile())
            .start();
    final String errors =
        new String(process.getErrorStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(1, process.waitFor(), errors);
    assertTrue(errors.contains("the output file is incomplete"), errors);
  }

  private static Set<String> commands(final String... arguments) {
    return Synod.commandLine(arguments).getSubcommands().keySet();
  }

  /** Returns the log of the classes that the command loads if its node is down. */
  private String classesOfStatus(final String... options) throws Exception {
    final String[] arguments =
        Stream.concat(Stream.of("status", "--nodes=" + TestPorts.endpoint()), Stream.of(options))
            .toArray(String[]::new);
    final String output =
        ChildJvm.run(
            ChildJvm.command(List.of("-verbose:class"), Synod.class, arguments), directory);
    assertTrue(output.contains("io.synod.cli.status.Verdict "), "the command has failed early");
    return output;
  }

  static final class Exit {
    private Exit() {}

    public static void main(final String[] arguments) throws InterruptedException {
      final Endpoint absent = Endpoint.parse(arguments[0]);
      assertThrows(IOException.class, () -> AdminClient.PLAIN.get(absent, "/v1/status"));
      final Thread selector =
          Thread.getAllStackTraces().keySet().stream()
              .filter(thread -> thread.getName().contains("Selector"))
              .findAny()
              .orElseThrow();
      final HttpClient foreign = HttpClient.newHttpClient();
      AdminClient.endAll();
      selector.join();
      final HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + absent)).build();
      assertThrows(
          ConnectException.class,
          () -> foreign.send(request, HttpResponse.BodyHandlers.discarding()));
      System.out.print("ended");
    }
  }
}
