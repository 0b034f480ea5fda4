package io.synod.cli.project;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.api.Application;
import io.synod.api.StateMachine;
import io.synod.cli.CommandRun;
import io.synod.cli.SumMachine;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The step "tutorial" of .ci/full builds and runs a new project. */
class NewCommandTest {
  /** A checkout has the exchange on its class path. */
  public static final class Exchange implements Application {
    @Override
    public String name() {
      return "exchange";
    }

    @Override
    public StateMachine createStateMachine() {
      return new SumMachine();
    }
  }

  @TempDir private Path temp;

  @Test
  void shouldWriteTheProjectUnderTheUsersNames() throws IOException {
    final Path project = Files.createDirectories(temp.resolve("pre-trade/.git")).getParent();
    assertEquals(0, CommandRun.of("new", project.toString(), "--package=com.acme.risk").exitCode());

    final String pom = Files.readString(project.resolve("pom.xml"));
    assertTrue(pom.contains("<artifactId>pre-trade<"), pom);
    assertTrue(pom.contains("/ops/target/maven</url>"), pom);
    assertTrue(pom.lines().count() <= 25, pom);
    assertTrue(
        Files.readString(project.resolve("src/main/java/com/acme/risk/LedgerApplication.java"))
            .contains("\"pre-trade\""));
    try (Stream<Path> files = Files.walk(project)) {
      for (final Path file : files.filter(Files::isRegularFile).toList()) {
        final String text = project.relativize(file) + Files.readString(file);
        assertFalse(text.matches("(?s).*com.example.*"), file.toString());
      }
    }
  }

  @Test
  void shouldEscapeThePathOfTheRepository() throws IOException {
    final ProjectTemplate template =
        new ProjectTemplate(ProjectTemplate.installed().source(), Path.of("/R&D <${x}> %41/maven"));
    final String pom = template.files("a", "b").get(Path.of("pom.xml"));
    assertTrue(pom.contains("<url>file:///R%26D%20%3C$%7Bx%7D%3E%20%2541/maven<"), pom);
  }

  @Test
  void shouldNeverOverwriteAFile() throws IOException {
    final Path pom = Files.writeString(temp.resolve("pom.xml"), "mine");
    for (final Path taken : new Path[] {temp, pom}) {
      final CommandRun run = CommandRun.of("new", taken.toString(), "--name=a");
      assertEquals(1, run.exitCode());
      assertTrue(run.err().contains("is not an empty directory"), run.err());
    }
    assertEquals("mine", Files.readString(pom));
  }

  @Test
  void shouldRefuseTheNameOfAnInstalledApplication() throws IOException {
    final Path services = Files.createDirectories(temp.resolve("META-INF/services"));
    Files.writeString(services.resolve(Application.class.getName()), Exchange.class.getName());
    final ClassLoader previous = Thread.currentThread().getContextClassLoader();
    try (URLClassLoader loader = new URLClassLoader(new URL[] {temp.toUri().toURL()}, previous)) {
      Thread.currentThread().setContextClassLoader(loader);
      final CommandRun run = CommandRun.of("new", temp.resolve("exchange").toString());
      assertTrue(run.err().contains("has an application named exchange"), run.err());
    } finally {
      Thread.currentThread().setContextClassLoader(previous);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "my service, --debug, --name",
    "a, --name=<a>, --name",
    "default, --debug, --package",
    "a, --package=java.util, --package",
    "a, --package=../b, --package"
  })
  void shouldRefuseANameThatWouldNotCompile(
      final String directory, final String option, final String remedy) {
    final CommandRun run = CommandRun.of("new", temp.resolve(directory).toString(), option);
    assertEquals(2, run.exitCode());
    assertTrue(run.err().contains("give " + remedy), run.err());
    assertFalse(Files.exists(temp.resolve(directory)));
  }
}
