package io.synod.embedding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.admin.internal.AdminServer;
import io.synod.api.CommandContext;
import io.synod.api.StateMachine;
import io.synod.client.ClientContext;
import io.synod.codec.frame.DropReason;
import io.synod.net.protocol.Endpoint;
import io.synod.net.tls.Identity.Role;
import io.synod.paxos.Replica;
import io.synod.server.SynodNode;
import io.synod.server.TestCluster;
import io.synod.test.ChildJvm;
import io.synod.test.StatelessMachine;
import io.synod.test.TestPorts;
import java.io.File;
import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@link HostApplication} with only the jars that a user of synod-admin gets. */
@Tag("slow")
class EmbeddingTest {
  private static final Path PROJECT = Path.of(System.getProperty("synod.project"));
  private static final Pattern MODULE_NAME = Pattern.compile("<module.name>(.+)</module.name>");
  private static final Pattern FLAG = Pattern.compile("--add-\\S+");
  private static final Map<String, Class<?>> MODULES =
      Map.of(
          "codec",
          DropReason.class,
          "engine/api",
          StateMachine.class,
          "engine/net",
          Endpoint.class,
          "engine/paxos",
          Replica.class,
          "engine/clients/java",
          ClientContext.class,
          "engine/server",
          SynodNode.class,
          "ops/admin",
          AdminServer.class);
  private static final Pattern LIBRARIES =
      Pattern.compile(
          "(aeron-(annotations|client|driver)|affinity|agrona|asm|chronicle|commons-cli|compiler"
              + "|gson|HdrHistogram|prometheus|jetty|jffi|jna|jnr|posix|slf4j)-.*[.]jar");

  /** Jetty, JNA and Chronicle make these changes when they are loaded. The guide lists them. */
  private static final List<String> CHANGED_BY_DEPENDENCIES =
      List.of(
          "jetty.git.hash",
          "jna.loaded",
          "jna.platform.library.path",
          "jnidispatch.path",
          "shutdown hook");

  @TempDir private Path directory;

  @Test
  void shouldRunBesideTheApplicationsAeronAndChronicleOnTheClassPath() throws Exception {
    final List<String> arguments = new ArrayList<>(documentedFlags("Class path"));
    arguments.addAll(List.of("-cp", jars(), HostApplication.class.getName()));

    assertSucceeds(run(arguments), "null");
  }

  @Test
  void shouldChangeNothingGlobalInItsJvm() throws Exception {
    final List<String> arguments = new ArrayList<>(documentedFlags("Class path"));
    Stream.of(
            "java.base/java.lang",
            "java.base/java.security",
            "java.base/jdk.internal.misc",
            "java.management/sun.management")
        .forEach(inspected -> arguments.add("--add-opens=" + inspected + "=ALL-UNNAMED"));
    arguments.addAll(List.of("-cp", jars(), BareApplication.class.getName()));
    try (TestCluster cluster = new TestCluster(directory, TestPorts.reserve(), "server")) {
      cluster.useTls();
      final List<String> lines =
          new ArrayList<>(List.of("bootstrap=true", "feed.max.bytes=16MiB", "profile=small"));
      cluster.settings(1).forEach((name, value) -> lines.add(name + "=" + value));
      arguments.add(Files.write(directory.resolve("node.properties"), lines).toString());
      arguments.add(cluster.endpoint(1));
      arguments.add(cluster.certificate(Role.CLIENT, "app").toString());
      arguments.add(Long.toString(cluster.clusterId()));
    }

    final String output = run(arguments);

    assertTrue(output.lines().anyMatch(BareApplication.DONE::equals), output);
    assertEquals(
        CHANGED_BY_DEPENDENCIES,
        output
            .lines()
            .filter(line -> line.startsWith(BareApplication.CHANGED))
            .map(line -> line.substring(BareApplication.CHANGED.length()))
            .distinct()
            .map(name -> name.replaceAll(" Thread-\\d+", ""))
            .sorted()
            .toList(),
        output);
  }

  @Test
  void shouldRefuseAnOldLibraryOfTheNodeBeforeAnythingElse() throws Exception {
    final String classPath = withVersion("net.openhft/chronicle-queue", "5.25ea16");

    final String output = run(List.of("-cp", classPath, EntryPoint.class.getName(), "node"));

    assertTrue(output.contains("5.25ea16 (net.openhft:chronicle-queue) is older than"), output);
  }

  @Test
  void shouldCommitWithoutHttpIfJettyIsTooOld() throws Exception {
    final String classPath = withVersion("org.eclipse.jetty/jetty-server", "9.4.53.v20231009");
    final List<String> arguments = new ArrayList<>(documentedFlags("Class path"));
    arguments.addAll(List.of("-cp", classPath, HostApplication.class.getName()));

    final String output = run(arguments);

    assertTrue(output.contains(HostApplication.DONE) && output.contains("Jetty 9.4.53"), output);
  }

  /** Returns a class path on which a library claims another version. */
  private String withVersion(final String library, final String version) throws Exception {
    final Path root = directory.resolve("managed");
    final Path folder = Files.createDirectories(root.resolve("META-INF/maven/" + library));
    Files.writeString(folder.resolve("pom.properties"), "version=" + version);
    return root + File.pathSeparator + jars();
  }

  @Test
  void shouldRunOnTheModulePathWithTheDocumentedFlags() throws Exception {
    assertSucceeds(runAsModule(documentedFlags("Module path")), "io.synod.server");
  }

  @ParameterizedTest
  @ValueSource(strings = {"node", "load"})
  void shouldNameExactlyTheMissingFlagsOfANodeOnTheClassPath(final String entry) throws Exception {
    final List<String> flags = documentedFlags("Class path");

    assertEquals(flags, namedFlags(runEntryPoint(List.of(), false, entry)));
    assertEquals(flags.subList(0, 2), namedFlags(runEntryPoint(flags.subList(2, 4), false, entry)));
  }

  @Test
  void shouldNameExactlyTheMissingFlagsOfANodeOnTheModulePath() throws Exception {
    final List<String> flags = documentedFlags("Module path");

    assertEquals(flags.subList(1, 6), namedFlags(runEntryPoint(flags.subList(0, 1), true, "node")));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void shouldRunClientsWithTheOneFlagThatTheErrorNames(final boolean isModule) throws Exception {
    final List<String> documented = documentedFlags(isModule ? "Module path" : "Class path");
    final List<String> flags = new ArrayList<>(documented.subList(0, isModule ? 1 : 0));

    final List<String> named = namedFlags(runEntryPoint(flags, isModule, "clients"));
    assertEquals(List.of(documented.get(documented.size() - 1)), named);

    flags.addAll(named);
    final String output = runEntryPoint(flags, isModule, "clients");
    assertTrue(output.lines().anyMatch(EntryPoint.STARTED::equals), output);
  }

  @Test
  void shouldServeAClientAndASubscriberThatHaveNoAeron() throws Exception {
    final Pattern needed =
        Pattern.compile("(agrona|slf4j-api|app|(io.)?synod.(api|codec|net|client))\\b.*");
    final String classPath =
        Stream.of(jars().split(File.pathSeparator))
            .filter(jar -> needed.matcher(Path.of(jar).getFileName().toString()).matches())
            .collect(Collectors.joining(File.pathSeparator));
    try (TestCluster cluster =
            new TestCluster(
                directory,
                TestPorts.reserve(),
                node -> node.set("feed.max.bytes", "16MiB"),
                "server");
        SynodNode node = SynodNode.launch(cluster.context(1).bootstrap(true), new Publisher())) {
      final List<String> arguments = new ArrayList<>(documentedFlags("Class path").subList(3, 4));
      arguments.addAll(List.of("-cp", classPath, RemoteClient.class.getName()));
      arguments.addAll(List.of(Long.toString(cluster.clusterId()), cluster.endpoint(1)));

      final String output = run(arguments);
      assertTrue(output.contains("reply 42") && output.contains("event 42"), output);
      assertEquals("", node.failure());
    }
  }

  private static final class Publisher extends StatelessMachine {
    @Override
    public void onCommand(
        final CommandContext context,
        final DirectBuffer buffer,
        final int offset,
        final int length) {
      context.reply(buffer, offset, length);
      context.publish(buffer, offset, length);
    }
  }

  @Test
  void shouldFailAsDocumentedIfModulesAreNotResolved() throws Exception {
    final String output = runAsModule(documentedFlags("Module path").subList(1, 6));

    assertTrue(output.contains("NoClassDefFoundError"), output);
  }

  /** Returns the flags in the error message, which must not be accompanied by a stack trace. */
  private static List<String> namedFlags(final String output) {
    assertTrue(output.contains("the JVM was started without flags"), output);
    assertFalse(output.contains("\tat "), output);
    return FLAG.matcher(output).results().map(MatchResult::group).toList();
  }

  private String runEntryPoint(final List<String> flags, final boolean isModule, final String entry)
      throws Exception {
    final String main = EntryPoint.class.getName();
    final List<String> arguments = new ArrayList<>(flags);
    arguments.addAll(
        isModule ? List.of("-p", jars(), "-m", "app/" + main) : List.of("-cp", jars(), main));
    arguments.add(entry);
    return run(arguments);
  }

  private static void assertSucceeds(final String output, final String module) {
    assertTrue(output.contains(HostApplication.DONE + module), output);
    assertFalse(output.contains("WARN ") || output.contains("ERROR "), output);
  }

  /** Returns the lines of the first code block under a heading of the guide. */
  private static List<String> documentedFlags(final String heading) throws IOException {
    return Files.readAllLines(PROJECT.resolve("engine/docs/guides/embedding.md")).stream()
        .dropWhile(line -> !line.equals("### " + heading))
        .dropWhile(line -> !line.startsWith("--"))
        .takeWhile(line -> line.startsWith("--"))
        .toList();
  }

  private String runAsModule(final List<String> flags) throws Exception {
    final List<String> arguments = new ArrayList<>(flags);
    arguments.addAll(List.of("-p", jars(), "-m", "app/" + HostApplication.class.getName()));
    return run(arguments);
  }

  private String run(final List<String> arguments) throws Exception {
    final List<String> command = ChildJvm.java();
    // A node warns of a large heap with a stop-the-world collector.
    command.add("-Xmx1g");
    command.add("-D" + HostApplication.PORT + "=" + TestPorts.reserve(3));
    command.addAll(arguments);
    command.add(directory.toString());
    return ChildJvm.run(command, directory);
  }

  private String jars() throws IOException, URISyntaxException {
    final List<String> jars = new ArrayList<>();
    for (final String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      if (LIBRARIES.matcher(Path.of(entry).getFileName().toString()).matches()) {
        jars.add(entry);
      }
    }
    for (final Map.Entry<String, Class<?>> module : MODULES.entrySet()) {
      final Matcher name =
          MODULE_NAME.matcher(Files.readString(PROJECT.resolve(module.getKey() + "/pom.xml")));
      assertTrue(name.find(), module.getKey());
      final Path location = location(module.getValue());
      // Maven supplies a directory of classes if it has not packaged the module.
      jars.add(Files.isDirectory(location) ? jar(name.group(1), location, ".") : "" + location);
    }
    jars.add(jar("app", location(HostApplication.class), "io/synod/embedding"));
    return String.join(File.pathSeparator, jars);
  }

  private String jar(final String module, final Path classes, final String content)
      throws IOException {
    final String jar = directory.resolve(module + ".jar").toString();
    final Path manifest =
        Files.writeString(directory.resolve("manifest"), "Automatic-Module-Name: " + module + "\n");
    final String[] arguments = {"c0fm", jar, "" + manifest, "-C", "" + classes, content};
    assertEquals(
        0, ToolProvider.findFirst("jar").orElseThrow().run(System.out, System.err, arguments));
    return jar;
  }

  private static Path location(final Class<?> type) throws URISyntaxException {
    return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
  }
}
