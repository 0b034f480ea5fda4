package io.synod.acceptance.system;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LauncherTest {
  private static final Path LAUNCHER =
      Path.of(System.getProperty("synod.project"), "ops", "synod").toAbsolutePath();

  @TempDir private Path directory;

  @Test
  void shouldSayOneLineWhenJavaHomeIsWrong() throws Exception {
    final String text = fail(directory.resolve("nothing"), LAUNCHER);
    assertTrue(text.contains("JAVA_HOME=" + directory.resolve("nothing")), text);
  }

  @Test
  void shouldSayOneLineWhenTheJdkIsTooOld() throws Exception {
    fakeJava("echo 'openjdk full version \"11.0.2+9\"' >&2");
    final String text = fail(directory, LAUNCHER);
    assertTrue(text.contains("is version 11: Synod needs a JDK 17 or later"), text);
  }

  @Test
  void shouldSayOneLineWhenJavaDoesNotRun() throws Exception {
    fakeJava("exit 3");
    assertTrue(fail(directory, LAUNCHER).contains("does not run"));
  }

  @Test
  void shouldSayOneLineWhenThePathIsEmpty() throws Exception {
    final Process process =
        new ProcessBuilder(
                "/usr/bin/env", "PATH=/nonexistent", "/bin/bash", LAUNCHER.toString(), "--version")
            .redirectErrorStream(true)
            .start();
    final String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertEquals(1, process.waitFor(), text);
    assertEquals(1, text.lines().count(), text);
    assertTrue(text.contains("PATH"), text);
  }

  @Test
  void shouldFindTheProjectWhenStartedThroughLinks() throws Exception {
    final Path first = Files.createSymbolicLink(directory.resolve("first"), LAUNCHER);
    final Path second = Files.createSymbolicLink(directory.resolve("second"), first);
    fakeJava("echo 'openjdk full version \"1.8.0_292-b10\"' >&2");
    assertTrue(fail(directory, second).contains("is version 8:"));
  }

  /** The launcher may look for the log before the build's process has created it. */
  @Test
  void shouldAwaitABuildThatHasNoLog() throws Exception {
    final Path ops = directory.resolve("ops");
    Files.createDirectories(ops);
    Files.createSymbolicLink(ops.resolve("dist"), LAUNCHER.resolveSibling("dist"));
    final Path launcher = Files.copy(LAUNCHER, ops.resolve("synod"));
    fakeProgram("mvn", "cd ops/target; rm build.log; sleep 1; touch build.log; exit 1");
    final ProcessBuilder builder =
        new ProcessBuilder("bash", launcher.toString(), "--version").redirectErrorStream(true);
    builder.environment().put("PATH", directory.resolve("bin") + ":" + System.getenv("PATH"));

    final String text =
        new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertTrue(text.contains("the build failed"), text);
  }

  private void fakeJava(final String script) throws IOException {
    fakeProgram("java", script);
  }

  private void fakeProgram(final String name, final String script) throws IOException {
    final Path program = Files.createDirectories(directory.resolve("bin")).resolve(name);
    Files.writeString(program, "#!/bin/sh\n" + script + "\n");
    assertTrue(program.toFile().setExecutable(true));
  }

  private String fail(final Path javaHome, final Path launcher) throws Exception {
    final ProcessBuilder builder =
        new ProcessBuilder(launcher.toString(), "--version")
            .directory(directory.toFile())
            .redirectErrorStream(true);
    builder.environment().put("JAVA_HOME", javaHome.toString());
    final Process process = builder.start();
    final String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertTrue(process.waitFor(30, TimeUnit.SECONDS));
    assertEquals(1, process.exitValue(), text);
    assertEquals(1, text.lines().count(), text);
    return text;
  }
}
