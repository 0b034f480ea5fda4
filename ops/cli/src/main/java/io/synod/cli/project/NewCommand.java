package io.synod.cli.project;

import io.synod.api.Application;
import io.synod.cli.Arguments;
import io.synod.cli.FileProblem;
import io.synod.cli.UserException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code synod new}: writes the tutorial's project under the user's names. */
@Command(
    name = "new",
    description = {
      "Creates a Maven project with a small service.",
      "The project has an SBE schema, a state machine, a client and tests. Maven takes Synod's"
          + " libraries from this installation. synod dev runs the project."
    })
public final class NewCommand implements Callable<Integer> {
  private static final String NAME = "[A-Za-z][A-Za-z0-9._-]{0,63}";
  private static final String PACKAGE = "[A-Za-z]\\w*(\\.[A-Za-z]\\w*)*";

  /** The JDK's own list is in a module that a JRE may lack. */
  private static final List<String> KEYWORDS =
      List.of(
          ("abstract assert boolean break byte case catch char class const continue default do"
                  + " double else enum extends false final finally float for goto if implements"
                  + " import instanceof int interface long native new null package private"
                  + " protected public return short static strictfp super switch synchronized"
                  + " this throw throws transient true try void volatile while")
              .split(" ", -1));

  @Spec private CommandSpec spec;

  @Parameters(paramLabel = "DIR", description = "A new or empty directory for the project.")
  private Path directory;

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "The name of the artifact and of the application (default: that of DIR).")
  private String name;

  @Option(
      names = "--package",
      paramLabel = "PACKAGE",
      description = "The Java package and the Maven group (default: com.example.NAME).")
  private String packageName;

  @Override
  public Integer call() {
    chooseNames();
    try {
      final Map<Path, String> files = ProjectTemplate.installed().files(name, packageName);
      checkEmpty();
      for (final Map.Entry<Path, String> file : files.entrySet()) {
        final Path path = directory.resolve(file.getKey());
        Files.createDirectories(path.toAbsolutePath().getParent());
        Files.writeString(path, file.getValue());
      }
    } catch (final IOException e) {
      throw new UserException(
          "the project cannot be created in "
              + directory
              + ": "
              + FileProblem.describe(e)
              + "; choose a directory that you may write to",
          e);
    }
    final PrintWriter out = spec.commandLine().getOut();
    out.println("Created the project " + name + " in " + directory + ". In that directory, run:");
    out.println("  mvn verify   to build and test it");
    out.println("  synod dev    to run it on three local nodes");
    return 0;
  }

  private void chooseNames() {
    if (name == null) {
      final Path last = directory.toAbsolutePath().normalize().getFileName();
      name = last == null ? "" : last.toString();
    }
    Arguments.check(
        spec,
        name.matches(NAME),
        "'"
            + name
            + "' cannot name a project: give --name a letter and up to 63 more ASCII letters,"
            + " digits and the characters ._-");
    // The tools could not tell the two applications apart.
    Arguments.check(
        spec,
        ServiceLoader.load(Application.class).stream()
            .noneMatch(each -> each.get().name().equals(name)),
        "this installation has an application named " + name + ": give --name another one");
    if (packageName == null) {
      packageName = "com.example." + name.toLowerCase(Locale.ROOT).replaceAll("[._-]", "");
    }
    Arguments.check(
        spec,
        packageName.matches(PACKAGE)
            && !(packageName + ".").startsWith("java.")
            && Stream.of(packageName.split("\\.", -1)).noneMatch(KEYWORDS::contains),
        "'"
            + packageName
            + "' is not a Java package: give --package a name without keywords and outside"
            + " the package java, such as com.acme.risk");
  }

  /** A clone of an empty repository counts as empty. */
  private void checkEmpty() throws IOException {
    if (Files.isDirectory(directory)) {
      try (Stream<Path> files = Files.list(directory)) {
        if (files.allMatch(file -> file.endsWith(".git"))) {
          return;
        }
      }
    }
    if (Files.exists(directory, LinkOption.NOFOLLOW_LINKS)) {
      throw new UserException(
          directory + " exists and is not an empty directory: name a new or an empty one");
    }
  }
}
