package io.synod.cli.project;

import static io.synod.test.Await.polling;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.cli.ChildProcess;
import io.synod.cli.CommandRun;
import io.synod.cli.SumMachine;
import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import io.synod.test.TestPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
class DevCommandTest {
  private static final String SUM = "--application=" + SumMachine.class.getName();

  private final int port = TestPorts.cluster();

  @TempDir private Path project;

  @Test
  void shouldExplainWhyItCannotStart() throws IOException {
    assertFails("has no pom.xml", CommandRun.of("dev", project.toString()));
    assertFails("--set cannot give data.dir", run("--set=data.dir=/data"));
    try (DevDirectory other = new DevDirectory(project)) {
      assertFails("another synod dev is using " + other.path(), run());
    }
  }

  @Test
  void shouldNotDeleteTheDataOfAnotherCluster() throws IOException {
    final Path data = Files.createDirectories(project.resolve("target/cluster/node-1"));
    assertFails("was not created by synod dev", run());
    assertTrue(Files.exists(data));
  }

  @Test
  @Tag("slow")
  void shouldNotStartItsNodesInTheDataDirectoryOfTheEnvironment() throws Exception {
    final Path log = project.resolve("dev.log");
    final List<String> env = List.of("env", "SYNOD_DATA_DIR=" + project.resolve("mine"));
    try (ChildProcess dev = ChildProcess.start("synod dev", log, env, List.of(), arguments(SUM))) {
      dev.awaitEnd(120);
    }
    assertFalse(Files.exists(project.resolve("mine")));
    assertTrue(Files.readString(log).contains("SYNOD_DATA_DIR would"), Files.readString(log));
  }

  @Test
  void shouldFindTheJarOfAProjectWhoseNameEndsLikeAClassifier() throws IOException {
    final Path jar = Files.createFile(project.resolve("price-sources.jar"));
    Files.setLastModifiedTime(jar, FileTime.fromMillis(0));
    Files.createFile(project.resolve("price-sources-javadoc.jar"));
    assertEquals(jar, MavenBuild.newestJar(project));
  }

  @Test
  void shouldDeleteOnlyBuildOutputBeforeItGeneratesCodecs() throws IOException {
    final Path parent = ProjectTemplate.installed().source().resolve("../../parent/pom.xml");
    assertTrue(Files.readString(parent).contains("<delete dir=\"${project.build.directory}/"));
  }

  @Test
  @Tag("slow")
  void shouldReportWhyANodeHasEnded() {
    assertFails("no application or class Nothing", run("--application=Nothing"));
  }

  @Test
  @Tag("slow")
  void shouldKeepTheDataOnlyOnRequest() throws IOException {
    assertEquals(7, addSeven(SUM));
    assertEquals(14, addSeven(SUM, "--keep"));
    assertEquals(7, addSeven(SUM));
  }

  /** Runs the command for one call, and checks that no node outlives it. */
  private long addSeven(final String... options) throws IOException {
    final Path log = Files.createTempFile(project, "dev", ".log");
    final List<ProcessHandle> nodes;
    final long sum;
    try (ChildProcess dev = ChildProcess.start("synod dev", log, List.of(), arguments(options))) {
      polling(100)
          .until(
              () -> {
                dev.checkAlive();
                return Files.readString(log).contains("Three nodes are running");
              });
      nodes = dev.process().children().toList();
      try (SynodClient client =
          SynodClient.connect(ClientContext.load(project.resolve("target/cluster")))) {
        sum = client.call(SumMachine.command(7), 0, Long.BYTES, Duration.ofSeconds(60)).getLong(0);
      }
    }
    assertEquals(3, nodes.size());
    polling(100).until(() -> nodes.stream().noneMatch(ProcessHandle::isAlive));
    return sum;
  }

  private CommandRun run(final String... options) {
    return CommandRun.of(arguments(options).toArray(String[]::new));
  }

  private List<String> arguments(final String... options) {
    final List<String> arguments =
        new ArrayList<>(List.of("dev", project.toString(), "-cp=" + project, "--port=" + port));
    arguments.addAll(List.of(options));
    return arguments;
  }

  private static void assertFails(final String cause, final CommandRun run) {
    assertNotEquals(0, run.exitCode());
    assertTrue(run.err().contains(cause), run.err());
  }
}
