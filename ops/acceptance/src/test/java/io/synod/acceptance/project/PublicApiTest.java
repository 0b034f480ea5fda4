package io.synod.acceptance.project;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.synod.verification.MainCode;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The public API consists of the packages of eight libraries that have no "internal" in their
 * names.
 */
@Tag("thorough")
class PublicApiTest {
  static final Pattern LIBRARY =
      Pattern.compile(
          "io[.]synod[.](admin|aeron|api|client|server|simulator|testkit|warmup)([.].*)?");

  /** The journal's decoders are generated from a schema that any tailer may rely on. */
  private static final DescribedPredicate<JavaClass> NOT_PUBLIC =
      resideInAnyPackage(
              "io.synod..internal..",
              "io.synod.codec..",
              "io.synod.net..",
              "io.synod.paxos..",
              "io.synod.pki..")
          .and(resideOutsideOfPackage("io.synod.codec.journal"));

  private static final int MAX_TOP_LEVEL_TYPES = 71;

  private static final List<Class<?>> TYPES =
      MainCode.CLASSES.stream()
          .filter(type -> LIBRARY.matcher(type.getPackageName()).matches())
          .filter(type -> !type.getPackageName().contains(".internal"))
          .<Class<?>>map(JavaClass::reflect)
          .filter(PublicApiTest::isAccessible)
          .toList();

  @Test
  void shouldNameNoInternalTypeInASignature() {
    assertEquals(
        List.of(),
        TYPES.stream()
            .flatMap(PublicApiTest::signatures)
            .filter(line -> line.matches(".*[.](internal|synod[.](codec|net|paxos|pki))[.].*"))
            .toList());
  }

  @Test
  void shouldStaySmall() {
    final long count = TYPES.stream().filter(type -> type.getEnclosingClass() == null).count();
    assertTrue(count > 0 && count <= MAX_TOP_LEVEL_TYPES, "types=" + count);
  }

  @Test
  void shouldSufficeForTheExamples() {
    noClasses()
        .that()
        .resideInAPackage("io.synod.examples..")
        .should()
        .dependOnClassesThat(NOT_PUBLIC)
        .check(MainCode.CLASSES);
  }

  @Test
  void shouldSufficeForTheAdapterOfAeronCluster() {
    noClasses()
        .that()
        .resideInAPackage("io.synod.aeron..")
        .should()
        .dependOnClassesThat(NOT_PUBLIC.and(resideOutsideOfPackage("io.synod.aeron..")))
        .check(MainCode.CLASSES);
  }

  /** The guides' samples are not shipped, so they are compiled with their tests. */
  @Test
  void shouldSufficeForTheSamplesOfTheGuides() {
    noClasses()
        .that()
        .haveNameNotMatching(".*Test([$].*)?")
        .should()
        .dependOnClassesThat(NOT_PUBLIC)
        .check(
            new ClassFileImporter()
                .importPackages(
                    "io.synod.examples.exchange.guide",
                    "io.synod.examples.guide",
                    "io.synod.examples.quickstart",
                    "io.synod.examples.upgrade"));
  }

  private static boolean isAccessible(final Class<?> type) {
    return type == null
        || (isVisible(type.getModifiers()) && isAccessible(type.getEnclosingClass()));
  }

  private static boolean isVisible(final int modifiers) {
    return Modifier.isPublic(modifiers) || Modifier.isProtected(modifiers);
  }

  private static Stream<String> signatures(final Class<?> type) {
    final Stream<String> supertypes =
        Stream.concat(
                Stream.of(type.getGenericSuperclass()), Arrays.stream(type.getGenericInterfaces()))
            .map(supertype -> type.toGenericString() + " is a " + supertype);
    final Stream<String> members =
        Stream.<Member[]>of(
                type.getDeclaredFields(), type.getDeclaredConstructors(), type.getDeclaredMethods())
            .flatMap(Arrays::stream)
            .filter(member -> isVisible(member.getModifiers()) && !member.isSynthetic())
            .map(PublicApiTest::signature);
    return Stream.concat(supertypes, members);
  }

  private static String signature(final Member member) {
    if (member instanceof Method method) {
      return method.toGenericString();
    }
    return member instanceof Field field
        ? field.toGenericString()
        : ((Constructor<?>) member).toGenericString();
  }
}
