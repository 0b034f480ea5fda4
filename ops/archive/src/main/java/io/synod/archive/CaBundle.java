package io.synod.archive;

import io.synod.net.tls.Pem;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Optional;
import javax.net.ssl.TrustManager;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;

/**
 * The authorities that a store's certificate must come from. As in the AWS CLI, a PEM file in the
 * variable {@code AWS_CA_BUNDLE}, or else in the profile's {@code ca_bundle}, replaces the default
 * ones. The AWS SDK for Java reads neither. As for its own settings, a system property overrides
 * the variable.
 */
final class CaBundle {
  static final String REMEDY =
      "the store's certificate is not valid for its address, or its authority is not trusted:"
          + " check --s3-endpoint, and name a PEM file with the authority in AWS_CA_BUNDLE";

  private CaBundle() {}

  /** Returns null if no bundle is named, which selects the JVM's authorities. */
  static TrustManager[] trustManagers() {
    return Optional.ofNullable(System.getProperty("aws.caBundle", System.getenv("AWS_CA_BUNDLE")))
        .filter(file -> !file.isEmpty())
        .or(CaBundle::ofProfile)
        .map(CaBundle::load)
        .orElse(null);
  }

  private static Optional<String> ofProfile() {
    return ProfileFile.defaultProfileFile()
        .profile(ProfileFileSystemSetting.AWS_PROFILE.getStringValueOrThrow())
        .flatMap(profile -> profile.property("ca_bundle"));
  }

  private static TrustManager[] load(final String file) {
    try {
      return new TrustManager[] {Pem.trustManager(Pem.certificates(Path.of(file)))};
    } catch (final GeneralSecurityException | IOException | IllegalArgumentException e) {
      throw new ArchiveException(
          "the authorities in AWS_CA_BUNDLE or ca_bundle cannot be used: " + e.getMessage());
    }
  }
}
