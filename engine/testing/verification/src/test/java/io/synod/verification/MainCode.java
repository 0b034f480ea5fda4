package io.synod.verification;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import java.nio.file.Path;
import java.util.List;

/** The compiled main code of all modules, imported once for the tests of its structure. */
public final class MainCode {
  public static final List<String> DETERMINISTIC_PACKAGES =
      List.of(
          "io.synod.codec.loss..",
          "io.synod.paxos..",
          "io.synod.client.internal.core..",
          "io.synod.server.internal.replica.group..",
          "io.synod.server.internal.replica.membership..",
          "io.synod.server.internal.replica.health..",
          "io.synod.server.internal.clients.frontend..",
          "io.synod.server.internal.statemachine..",
          "io.synod.server.internal.peers.wire..");

  public static final DescribedPredicate<JavaClass> IS_DETERMINISTIC =
      JavaClass.Predicates.resideInAnyPackage(DETERMINISTIC_PACKAGES.toArray(String[]::new));

  public static final Path PROJECT = Path.of(System.getProperty("synod.project"));

  public static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(
              location ->
                  !location.contains("/test-classes/")
                      && !location.contains("-tests.jar")
                      && !location.contains("/jmh_generated/"))
          .importPackages("io.synod");

  private MainCode() {}
}
