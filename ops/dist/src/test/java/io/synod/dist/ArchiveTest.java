package io.synod.dist;

import static io.synod.test.Await.await;
import static io.synod.test.Await.polling;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the contents of the release archive, and the command line that its launcher builds. */
class ArchiveTest {
  private static final Path HOME = Path.of(System.getProperty("synod.dist"));

  @TempDir private Path directory;

  @Test
  void shouldHaveALicenceForExactlyTheLibrariesThatItShips() throws IOException {
    final Set<String> shipped;
    try (Stream<Path> lib = Files.list(HOME.resolve("lib"));
        Stream<Path> examples = Files.list(HOME.resolve("examples"));
        Stream<Path> bench = Files.list(HOME.resolve("bench"))) {
      shipped =
          Stream.concat(lib, Stream.concat(examples, bench))
              .map(file -> file.getFileName().toString())
              .filter(name -> name.endsWith(".jar") && !name.equals("synod-examples.jar"))
              .map(name -> name.replaceFirst("-\\d.*", ""))
              .collect(Collectors.toCollection(TreeSet::new));
    }
    final String index = Files.readString(HOME.resolve("licenses/README.md"));
    final Set<String> expected = matches("`([\\w-]+)`", index.substring(index.indexOf("| jars")));
    Stream.of(
            "admin",
            "aeron-cluster",
            "api",
            "archive",
            "bench",
            "cli",
            "client",
            "codec",
            "net",
            "paxos",
            "pki",
            "server",
            "warmup")
        .forEach(module -> expected.add("synod-" + module));

    assertEquals(expected, shipped, "update ops/dist/src/licenses");
    for (final String text : matches("]\\(([\\w.-]+)\\)", index)) {
      assertTrue(Files.size(HOME.resolve("licenses").resolve(text)) > 100, text);
    }
  }

  @Test
  void shouldBeReadableByAServiceUserAndWritableOnlyByItsOwner() throws Exception {
    final String listing = new Terminal(directory).run("tar -tvzf '" + HOME + ".tar.gz'");
    final String root = " " + HOME.getFileName() + "/";

    listing
        .lines()
        .forEach(line -> assertTrue(line.matches("(drwxr-xr-x|-rw[x-]r-[x-]r-[x-]) .*"), line));
    for (final String path :
        List.of("", "conf/", "conf/node.properties", "LICENSE", "README.md", "examples/")) {
      assertTrue(listing.contains(root + path + "\n"), path);
    }
    assertTrue(listing.contains(root + "doc/operations/alerts.md\n"), "the alerts' runbooks");
  }

  @Test
  void shouldContainTheDestinationOfEveryRelativeLink() throws IOException {
    final List<Path> pages;
    try (Stream<Path> files = Files.walk(HOME)) {
      pages = files.filter(file -> file.toString().endsWith(".md")).toList();
    }
    final Set<String> dead = new TreeSet<>();
    for (final Path page : pages) {
      final String prose = Files.readString(page).replaceAll("(?s)```.*?```|`[^`\n]*`", "code");
      for (final String link : matches("(?m)(?:]\\(|^\\[[^]]+]: )([^\\s#)]+)", prose)) {
        final Path target = page.resolveSibling(link).normalize();
        if (!link.contains("://") && !(target.startsWith(HOME) && Files.exists(target))) {
          dead.add(HOME.relativize(page) + ": " + link);
        }
      }
    }
    assertTrue(pages.contains(HOME.resolve("doc/README.md")));
    assertEquals(Set.of(), dead);
  }

  @Test
  @Tag("thorough")
  void shouldKeepTheBenchmarksOutOfLibAndRunThemWithoutJmh() throws Exception {
    final Terminal terminal = new Terminal(directory);
    terminal.export("SYNOD_TOOL_OPTS", "-XX:TieredStopAtLevel=1");
    final String synod = "'" + HOME + "/bin/synod' ";

    assertFalse(terminal.run("ls '" + HOME + "/lib'").matches("(?s).*(bench|xchart|commonmark).*"));
    assertTrue(terminal.run(synod + "bench").contains("  compare "));
    assertTrue(terminal.run(2, synod + "bench codec").contains("in a source checkout"));
  }

  @Test
  @Tag("thorough")
  void shouldRunTheFixGatewayWithLibrariesThatNodesDoNotLoad() throws Exception {
    final Terminal terminal = new Terminal(directory);
    terminal.export("SYNOD_TOOL_OPTS", "-XX:TieredStopAtLevel=1");
    final Terminal.Job gateway =
        terminal.start(
            "exec '"
                + HOME
                + "/bin/synod' exchange gateway --nodes 127.0.0.1:9 --store s --port 0");
    try {
      await(
          polling(20),
          gateway::output,
          () -> {
            final boolean isDone = gateway.output().contains("SenderCompID=CLIENT");
            if (!isDone) {
              assertTrue(gateway.process().isAlive(), gateway.output());
            }
            return isDone;
          });
    } finally {
      gateway.process().destroy();
    }
    gateway.awaitExit();
    assertFalse(terminal.run("ls '" + HOME + "/lib'").matches("(?s).*(quickfix|mina-).*"));
  }

  @Test
  void shouldCompleteCommandsAndOptions() throws Exception {
    final String script =
        "source \"$0\"; COMP_WORDS=(synod init --ho); COMP_CWORD=2; COMP_LINE=\"synod init --ho\";"
            + " _complete_synod 2>/dev/null; echo ${COMPREPLY[@]}";
    assertEquals(
        "--hosts\n",
        new Terminal(directory)
            .run("bash -c '" + script + "' '" + HOME + "/completion/synod.bash'"));
  }

  /** A stand-in for java prints its arguments. The small profile is the one with a heap limit. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "17 | synod status 'a b' '*' | <a b><*> | --enable-native-access",
        "25 | synod status | <--enable-native-access=ALL-UNNAMED> | HeapSizeLimit",
        "17 | SYNOD_CLASS_PATH='/a b/*' synod | /lib/*:/a b/*> | HeapSizeLimit",
        "17 | SYNOD_JAVA_OPTS='-XX:+UseZGC -Da=b' synod node | <-XX:+UseZGC><-Da=b> | SerialGC",
        "17 | SYNOD_JAVA_OPTS=-Da SYNOD_TOOL_OPTS=-Db synod status | <-Db> | <-Da>",
        "17 | SYNOD_JAVA_OPTS=-Da SYNOD_TOOL_OPTS=-Db synod --debug node | <-Da> | <-Db>",
        "17 | SYNOD_JAVA_OPTS=-Da SYNOD_TOOL_OPTS=-Db synod node --help | <-Db> | <-Da>",
        "17 | SYNOD_JAVA_OPTS=-Da SYNOD_TOOL_OPTS=-Db synod archive run | <-Db> | <-Da>",
        "17 | SYNOD_JAVA_OPTS=-Da SYNOD_TOOL_OPTS=-Db synod archive list | <-Db> | <-Da>",
        "17 | SYNOD_JAVA_OPTS=-Da SYNOD_TOOL_OPTS=-Db synod restore --supervised | <-Da> | <-Db>",
        "17 | SYNOD_JAVA_OPTS=-Da SYNOD_TOOL_OPTS=-Db synod restore | <-Db> | <-Da>",
        "17 | JAVA_TOOL_OPTIONS=-XX:+UseZGC synod status | SerialGC | ZGC",
        "17 | JAVA_TOOL_OPTIONS=-XX:+UseZGC synod node | <-XX:+UseZGC> | SerialGC",
        "17 | synod node small | SerialGC | ZGC",
        "17 | synod node marked | SerialGC | ZGC",
        "17 | SYNOD_PROFILE=small synod node | HeapSizeLimit | ZGC",
        "17 | SYNOD_PROFILE=default synod node small | ZGC | HeapSizeLimit",
        "17 | SYNOD_PROFILE=default synod node --set profile=small | HeapSizeLimit | ZGC",
        "17 | synod node | <-XX:+UseZGC> | InitialRAM",
        "21 | synod node | <-XX:+ZGenerational> | -Xmn",
        "25 | synod node | <-XX:+UseZGC> | ZGenerational",
        "17 | REFUSED=-XX:+UseZGC synod node | MetaspaceSize | GC>",
        "21 | SYNOD_JAVA_OPTS=-XX:+UseSerialGC synod node | <-Xmn8m> | ZG",
        "17 | SYNOD_JAVA_OPTS=-XX:+UseShenandoahGC synod node | Shenandoah | -Xmn",
        "17 | SYNOD_JAVA_OPTS=-XX:+UseG1GC synod node small | HeapSizeLimit | -Xmn",
        "17 | synod bench host | /bench/*: | HeapSizeLimit",
        "17 | synod node bench | /lib/*> | /bench/",
        "17 | synod status small | SerialGC | HeapSizeLimit",
        "17 | synod --version | <-XX:TieredStopAtLevel=1> | ParallelGC",
        "17 | synod --debug members list | <-XX:TieredStopAtLevel=1> | ParallelGC",
        "17 | SYNOD_TOOL_OPTS=-XX:+UseG1GC synod status | <-XX:+UseG1GC> | SerialGC",
        "17 | synod journal replay status | ParallelGC | TieredStopAtLevel",
        "17 | synod an-application-command | ParallelGC | TieredStopAtLevel",
        "17 | synod node status | ZGC | TieredStopAtLevel"
      })
  void shouldPassTheRightArgumentsToJava(
      final int release, final String command, final String present, final String absent)
      throws Exception {
    final Path java = Files.createDirectories(directory.resolve("a jre/bin")).resolve("java");
    Files.writeString(
        java,
        "#!/bin/sh\n[ \"$1\" != \"$REFUSED\" ] || exit 1\n"
            + "[ \"$1\" = -fullversion ] && [ -z \"$JAVA_TOOL_OPTIONS\" ] && echo 'openjdk full version \""
            + release
            + ".0.1\"' || printf '<%s>' $JAVA_TOOL_OPTIONS \"$@\"\n");
    assertTrue(java.toFile().setExecutable(true));
    Files.writeString(directory.resolve("small"), "#profile=default\n profile = small");
    Files.writeString(directory.resolve("marked"), "\uFEFFprofile=small\r\n");
    final Path link =
        Files.createSymbolicLink(directory.resolve("synod"), HOME.resolve("bin/synod"));

    final String arguments =
        new Terminal(directory).run("export JAVA_HOME=\"$PWD/a jre\" PATH=$PWD:$PATH; " + command);
    Files.delete(link);

    assertTrue(arguments.contains("<--add-exports=java.base/sun.nio.ch=ALL-UNNAMED>"), arguments);
    assertTrue(arguments.contains(present), arguments);
    assertFalse(arguments.contains(absent), arguments);
    assertFalse(arguments.contains("bounds.checks"), arguments);
  }

  private static Set<String> matches(final String regex, final String text) {
    return Pattern.compile(regex)
        .matcher(text)
        .results()
        .map(result -> result.group(1))
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
