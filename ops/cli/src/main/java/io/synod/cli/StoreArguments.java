package io.synod.cli;

import io.synod.archive.StoreOptions;
import java.net.URI;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options of the commands that use an archive in S3. */
public final class StoreArguments {
  @Option(
      names = "--s3-endpoint",
      paramLabel = "URL",
      converter = UrlConverter.class,
      description = "The URL of an S3-compatible store (default: AWS_ENDPOINT_URL, or else AWS).")
  private URI endpoint;

  @Option(
      names = "--s3-region",
      paramLabel = "REGION",
      description = "The bucket's region (default: AWS_REGION, or else us-east-1).")
  private String region;

  @Option(
      names = "--s3-path-style",
      description = "Put the bucket in the URL's path, as most stores other than AWS require.")
  private boolean isPathStyle;

  @Option(
      names = "--s3-encryption",
      paramLabel = "TYPE",
      description =
          "The server-side encryption of new objects: AES256 or aws:kms (default: the bucket's).")
  private String encryption;

  @Option(
      names = "--s3-kms-key",
      paramLabel = "KEY",
      description = "The KMS key of new objects. It implies --s3-encryption=aws:kms.")
  private String kmsKey;

  public StoreOptions options() {
    return new StoreOptions(
        endpoint,
        region,
        isPathStyle,
        encryption == null && kmsKey != null ? "aws:kms" : encryption,
        kmsKey);
  }

  static final class UrlConverter implements ITypeConverter<URI> {
    @Override
    public URI convert(final String text) {
      if (!text.matches("https?://.+")) {
        throw new TypeConversionException("'" + text + "' must begin with https:// or http://");
      }
      return URI.create(text);
    }
  }
}
