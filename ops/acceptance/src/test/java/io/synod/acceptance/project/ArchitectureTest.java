package io.synod.acceptance.project;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.equivalentTo;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import io.synod.api.Authoriser;
import io.synod.api.EventFilter;
import io.synod.api.Lifecycle;
import io.synod.api.StateMachine;
import io.synod.api.Throttle;
import io.synod.cli.ApplicationLoader;
import io.synod.server.internal.config.NodeConfig;
import io.synod.server.internal.runtime.NodeThread;
import io.synod.server.internal.statemachine.SnapshotBytes;
import io.synod.server.internal.statemachine.UserCode;
import io.synod.verification.MainCode;
import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.security.Security;
import java.text.Format;
import java.time.format.DateTimeFormatter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The dependency rules of engine/docs/internals/architecture.md. Maven enforces the rules between
 * modules, and these tests enforce the rules within them.
 */
@Tag("thorough")
class ArchitectureTest {
  private static final int MAX_CYCLE_SIZE = 5;

  private static final String[] LIBRARIES = {
    "io.synod.aeron..",
    "io.synod.api..",
    "io.synod.codec..",
    "io.synod.paxos..",
    "io.synod.client..",
    "io.synod.server..",
    "io.synod.admin..",
    "io.synod.net..",
    "io.synod.pki..",
    "io.synod.warmup..",
    "io.synod.testkit..",
    "io.synod.simulator.."
  };

  /** The folders of the server's internals. Each may use only those that follow it. */
  private static final List<String> SERVER_LAYERS =
      List.of(
          "node",
          "replica",
          "clients",
          "storage",
          "peers",
          "latency",
          "config",
          "statemachine",
          "runtime");

  private static final JavaClasses CLASSES = MainCode.CLASSES;

  @Test
  void shouldSeeEveryDeterministicPackage() {
    for (final String name : MainCode.DETERMINISTIC_PACKAGES) {
      assertTrue(CLASSES.that(resideInAPackage(name)).size() > 0, name);
    }
  }

  @Test
  void shouldKeepThreadsFilesAndSocketsOutOfDeterministicCode() {
    noClasses()
        .that(MainCode.IS_DETERMINISTIC)
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "java.net..", "java.nio.file..", "java.nio.channels..", "io.aeron..", "net.openhft..")
        .orShould()
        .accessClassesThat()
        .areAssignableTo(Thread.class)
        .check(CLASSES);
  }

  @Test
  void shouldKeepClocksAndUnseededRandomnessOutOfDeterministicCode() {
    noClasses()
        .that(MainCode.IS_DETERMINISTIC)
        .should()
        .callMethod(System.class, "nanoTime")
        .orShould()
        .callMethod(System.class, "currentTimeMillis")
        .orShould()
        .callMethodWhere(
            DescribedPredicate.describe(
                "the target is now()",
                call ->
                    call.getName().equals("now")
                        && call.getTargetOwner().getPackageName().equals("java.time")))
        .orShould()
        .dependOnClassesThat()
        .haveNameMatching("org[.]agrona[.]concurrent[.]System.*Clock")
        .orShould()
        .callConstructor(Random.class)
        .orShould()
        .callConstructor(SplittableRandom.class)
        .orShould()
        .dependOnClassesThat()
        .belongToAnyOf(SecureRandom.class, ThreadLocalRandom.class)
        .check(CLASSES);
  }

  /** SnapshotBytes is exempt, because it only copies a state machine to and from an array. */
  @Test
  void shouldCheckHistoriesWithoutTheEngine() {
    classes()
        .that()
        .resideInAPackage("io.synod.simulator.internal.history..")
        .should()
        .onlyDependOnClassesThat(
            resideInAnyPackage(
                    "java..",
                    "org.agrona..",
                    "io.synod.api..",
                    "io.synod.simulator.internal.history..")
                .or(equivalentTo(SnapshotBytes.class)))
        .check(CLASSES);
  }

  /** Every other package receives a record of its own settings from PackageSettings. */
  @Test
  void shouldShowTheWholeConfigurationOnlyToTheAssembly() {
    noClasses()
        .that()
        .resideInAPackage("io.synod.server.internal..")
        .and()
        .resideOutsideOfPackages(
            "..internal.config", "..node.host", "..node.startup", "..node.admin")
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(NodeConfig.class)
        .check(CLASSES);
  }

  @Test
  void shouldImportNothingFromAHigherLayerOfTheServer() {
    final List<String> above = new ArrayList<>();
    for (final String layer : SERVER_LAYERS) {
      final String packages = "io.synod.server.internal." + layer + "..";
      noClasses()
          .that()
          .resideInAPackage(packages)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(above.toArray(String[]::new))
          .check(CLASSES);
      above.add(packages);
    }
    classes()
        .that()
        .resideInAPackage("io.synod.server.internal..")
        .should()
        .resideInAnyPackage(above.toArray(String[]::new))
        .check(CLASSES);
  }

  /** A declaration is a constant, so any class may read it. */
  @Test
  void shouldCallTheUsersCodeFromOneClass() {
    final DescribedPredicate<JavaClass> isUsers =
        belongToAnyOf(
                StateMachine.class,
                Lifecycle.class,
                Authoriser.class,
                Throttle.class,
                EventFilter.class)
            .and(JavaClass.Predicates.INTERFACES);
    noClasses()
        .that()
        .resideInAnyPackage("io.synod.server..", "io.synod.admin..", "io.synod.archive..")
        .and()
        .doNotBelongToAnyOf(UserCode.class)
        .should()
        .accessTargetWhere(
            DescribedPredicate.describe(
                "the target is the user's code",
                access ->
                    isUsers.test(access.getTargetOwner())
                        && !access.getName().matches("declaration|getClass")))
        .check(CLASSES);
  }

  @Test
  void shouldUseChronicleOnlyInTheJournalAndTheFeed() {
    noClasses()
        .that()
        .resideInAnyPackage(LIBRARIES)
        .and()
        .resideOutsideOfPackages(
            "io.synod.server.internal.storage.journal..", "io.synod.server.internal.clients.feed..")
        .should()
        .dependOnClassesThat()
        .resideInAPackage("net.openhft.chronicle..")
        .check(CLASSES);
  }

  @Test
  void shouldUseTheLibrariesOfTheAdminApiOnlyInItsModules() {
    noClasses()
        .that()
        .resideInAnyPackage(LIBRARIES)
        .and()
        .resideOutsideOfPackages("io.synod.admin..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("org.eclipse.jetty..", "com.google.gson..", "io.prometheus..")
        .check(CLASSES);
  }

  @Test
  void shouldUseTheLibrariesOfTheArchiveOnlyInItsModule() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.synod.archive..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("software.amazon..", "com.github.luben..")
        .check(CLASSES);
  }

  /** Its jars are signed, so an application's shaded jar would not start. */
  @Test
  void shouldNotBringBouncyCastleToAnEmbedder() throws IOException {
    final Pattern required =
        Pattern.compile(
            "bouncycastle|synod-(pki|warmup)</artifactId>(?!\\s*<(optional>true|scope>test))");
    for (final String module :
        List.of("engine/net", "engine/clients/java", "engine/server", "ops/admin")) {
      final Path pom = MainCode.PROJECT.resolve(module).resolve("pom.xml");
      assertFalse(required.matcher(Files.readString(pom)).find(), pom.toString());
    }
  }

  /** Any other thread could end unnoticed, and an interrupt could close its files. */
  @Test
  void shouldCreateOnlySupervisedThreadsInTheServer() {
    noClasses()
        .that()
        .resideInAPackage("io.synod.server..")
        .and()
        .doNotBelongToAnyOf(NodeThread.class)
        .should()
        .callConstructorWhere(
            DescribedPredicate.describe(
                "the target is a Thread",
                call -> call.getTargetOwner().isEquivalentTo(Thread.class)))
        .orShould()
        .dependOnClassesThat()
        .belongToAnyOf(Executors.class)
        .check(CLASSES);
  }

  @Test
  void shouldUseAeronsDriverOnlyInTheTransport() {
    noClasses()
        .that()
        .resideOutsideOfPackages("io.synod.server.internal.peers.transport", "io.synod.bench..")
        .should()
        .dependOnClassesThat(resideInAPackage("io.aeron.driver.."))
        .check(CLASSES);
  }

  @Test
  void shouldKeepAeronOutOfTheClient() {
    noClasses()
        .that()
        .resideInAPackage("io.synod.client..")
        .should()
        .dependOnClassesThat(resideInAPackage("io.aeron.."))
        .check(CLASSES);
  }

  @Test
  void shouldUseAeronClusterOnlyInItsAdapterAndTheBenchmarks() {
    noClasses()
        .that()
        .resideOutsideOfPackages("io.synod.aeron..", "io.synod.bench..")
        .and()
        .doNotBelongToAnyOf(ApplicationLoader.class)
        .should()
        .dependOnClassesThat(resideInAnyPackage("io.aeron.cluster..", "io.aeron.archive.."))
        .check(CLASSES);
  }

  /** The test scope is included, because the engine must build on its own. */
  @Test
  void shouldBuildTheEngineWithoutOpsAndBench() throws IOException {
    final Path engine = MainCode.PROJECT.resolve("engine");
    final Matcher module =
        Pattern.compile("<module>(?!bom)(.+)<")
            .matcher(Files.readString(engine.resolve("pom.xml")));
    final Pattern above =
        Pattern.compile(">synod-(acceptance|admin|archive|bench|cli|dist|kafka)<");
    while (module.find()) {
      final Path pom = engine.resolve(module.group(1)).resolve("pom.xml");
      assertFalse(above.matcher(Files.readString(pom)).find(), pom.toString());
    }
  }

  @Test
  void shouldKeepTheNetworkOutOfTheProtocolCore() {
    noClasses()
        .that()
        .resideInAPackage("io.synod.paxos..")
        .should()
        .dependOnClassesThat(resideInAPackage("io.synod.net.."))
        .check(CLASSES);
  }

  @Test
  void shouldKeepScenariosFreeOfLibrariesThatTheReleaseArchiveLacks() {
    noClasses()
        .that()
        .resideInAPackage("io.synod.bench..")
        .and()
        .resideOutsideOfPackage("io.synod.bench.jmh..")
        .should()
        .dependOnClassesThat(
            resideInAnyPackage("org.openjdk.jmh..", "io.synod.testkit..", "org.apache.commons.."))
        .check(CLASSES);
  }

  @Test
  void shouldLeaveTheGlobalStateOfTheJvmToTheApplication() {
    noClasses()
        .that()
        .resideInAnyPackage(LIBRARIES)
        .should()
        .callMethod(System.class, "setProperty", String.class, String.class)
        .orShould()
        .callMethod(Security.class, "setProperty", String.class, String.class)
        .orShould()
        .callMethod(Locale.class, "setDefault", Locale.class)
        .orShould()
        .callMethod(Locale.class, "setDefault", Locale.Category.class, Locale.class)
        .orShould()
        .callMethod(
            Thread.class,
            "setDefaultUncaughtExceptionHandler",
            Thread.UncaughtExceptionHandler.class)
        .check(CLASSES);
  }

  /**
   * Other modules reach a node's internals through NodeInternals. The transport uses reflection
   * only on Aeron's driver, the adapter on two of Aeron's constructors, and the command on that of
   * a user's service. The verification module is not published.
   */
  @Test
  void shouldNotReachIntoTheServerByReflection() {
    noClasses()
        .that()
        .resideOutsideOfPackages(
            "io.synod.server.internal.peers.transport", "io.synod.verification..")
        .and()
        .haveNameNotMatching(".*[.](SnapshotChannel|ApplicationLoader)")
        .should()
        .callMethodWhere(
            DescribedPredicate.describe(
                "the target overrides access checks",
                call -> call.getName().matches("setAccessible|trySetAccessible|privateLookupIn")))
        .check(CLASSES);
  }

  /** In Arabic and Persian locales, for example, %d prints other digits. */
  @Test
  void shouldNotDependOnTheDefaultLocale() {
    noClasses()
        .that()
        .resideInAnyPackage(LIBRARIES)
        .should()
        .callMethod(String.class, "format", String.class, Object[].class)
        .orShould()
        .callMethod(String.class, "formatted", Object[].class)
        .orShould()
        .callMethod(String.class, "toLowerCase")
        .orShould()
        .callMethod(String.class, "toUpperCase")
        .orShould()
        .callMethod(PrintStream.class, "printf", String.class, Object[].class)
        .orShould()
        .callMethod(PrintWriter.class, "printf", String.class, Object[].class)
        .orShould()
        .callMethod(DateTimeFormatter.class, "ofPattern", String.class)
        .orShould()
        .dependOnClassesThat()
        .areAssignableTo(Format.class)
        .because("they use the default locale; pass Locale.ROOT")
        .check(CLASSES);
  }

  /** An application may keep every worker of the common pool busy. */
  @Test
  void shouldNotDependOnTheCommonPool() {
    noClasses()
        .that()
        .resideInAnyPackage(LIBRARIES)
        .should()
        .callMethodWhere(
            DescribedPredicate.describe(
                "the target needs the common pool", call -> needsCommonPool(call.getTarget())))
        .check(CLASSES);
  }

  private static boolean needsCommonPool(final CodeUnitAccessTarget method) {
    final boolean takesExecutor =
        method.getRawParameterTypes().stream().anyMatch(t -> t.isEquivalentTo(Executor.class));
    return method.getOwner().getPackageName().startsWith("java.")
        && method.getName().matches(".*Async|commonPool|delayedExecutor|onExit")
        && !takesExecutor;
  }

  /** A public package both uses its internal packages and declares types that they use. */
  @Test
  void shouldHaveNoCyclesBetweenInternalPackages() {
    for (final String packages :
        List.of(
            "server.internal.(*).(*)",
            "client.internal.(*)",
            "simulator.internal.(*)",
            "net.(*)",
            "cli.(*)",
            "bench.(*)",
            "verification.(*)",
            "acceptance.(*)")) {
      slices().matching("io.synod." + packages + "..").should().beFreeOfCycles().check(CLASSES);
    }
  }

  @Test
  void shouldGiveEveryClassItsOwnName() {
    final Set<String> names = new HashSet<>();
    assertEquals(
        List.of(),
        CLASSES.stream()
            .filter(JavaClass::isTopLevelClass)
            // SBE generates the same helper classes for every schema.
            .filter(type -> !type.getPackageName().matches(".*[.]codec([.](?!frame).*)?"))
            .map(JavaClass::getSimpleName)
            .filter(name -> !name.equals("package-info") && !names.add(name))
            .toList());
  }

  @Test
  void shouldHaveOnlySmallCyclesBetweenClasses() {
    final Map<String, Set<String>> uses = new HashMap<>();
    for (final JavaClass type : CLASSES) {
      type.getDirectDependenciesFromSelf().stream()
          .map(dependency -> topLevelName(dependency.getTargetClass().getBaseComponentType()))
          .filter(name -> name.startsWith("io.synod."))
          .forEach(uses.computeIfAbsent(topLevelName(type), name -> new HashSet<>())::add);
    }
    final Map<String, Set<String>> reaches = new HashMap<>();
    uses.keySet().forEach(name -> reaches.put(name, reachableFrom(name, uses)));
    final Set<Set<String>> cycles = new HashSet<>();
    reaches.forEach(
        (name, reached) -> {
          final Set<String> cycle = new TreeSet<>(reached);
          cycle.removeIf(other -> !reaches.getOrDefault(other, Set.of()).contains(name));
          if (cycle.size() > MAX_CYCLE_SIZE) {
            cycles.add(cycle);
          }
        });
    assertEquals(Set.of(), cycles);
  }

  private static String topLevelName(final JavaClass type) {
    return type.getName().replaceFirst("[$].*", "");
  }

  private static Set<String> reachableFrom(
      final String start, final Map<String, Set<String>> uses) {
    final Set<String> reached = new HashSet<>();
    final Deque<String> pending = new ArrayDeque<>(List.of(start));
    while (!pending.isEmpty()) {
      uses.getOrDefault(pending.pop(), Set.of()).stream()
          .filter(reached::add)
          .forEach(pending::push);
    }
    return reached;
  }
}
