package io.synod.archive;

import io.synod.archive.ArchiveException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.utils.Md5Utils;

/** Keeps objects under a prefix of an S3 bucket. */
final class S3Store implements ObjectStore {
  static final String SCHEME = "s3://";

  private static final int PART_LENGTH = 16 << 20;
  private static final int MAX_PARTS = 10_000;
  private static final int NOT_FOUND = 404;
  private static final int EXISTS = 412;
  private static final int NOT_IMPLEMENTED = 501;

  private final String bucket;
  private final String prefix;
  private final StoreOptions options;
  private final DefaultCredentialsProvider credentials;
  private final S3Client client;
  private volatile String ifNoneMatch = "*";

  S3Store(final String location, final StoreOptions options) {
    final String[] parts = location.substring(SCHEME.length()).split("/+", 2);
    if (parts[0].isEmpty()) {
      throw new ArchiveException(location + " names no bucket: use s3://BUCKET/PREFIX");
    }
    bucket = parts[0];
    prefix = parts.length < 2 || parts[1].isEmpty() ? "" : parts[1].replaceAll("/+$", "") + "/";
    this.options = options;
    credentials = DefaultCredentialsProvider.builder().build();
    try {
      credentials.resolveCredentials();
    } catch (final SdkException e) {
      throw new ArchiveException(
          Kind.FATAL,
          "there are no credentials for "
              + location
              + ": set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or AWS_PROFILE, or give this host a role",
          e);
    }
    client =
        S3Client.builder()
            .httpClientBuilder(
                UrlConnectionHttpClient.builder().socketTimeout(Duration.ofSeconds(30)))
            // The socket's timeout does not cover a write that blocks.
            .overrideConfiguration(c -> c.apiCallAttemptTimeout(Duration.ofMinutes(2)))
            .credentialsProvider(credentials)
            .endpointOverride(options.endpoint())
            .region(region(options))
            .forcePathStyle(options.isPathStyle())
            // Many compatible stores lack the newer checksums. All of them check Content-MD5.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .build();
  }

  private static Region region(final StoreOptions options) {
    try {
      return options.region() != null
          ? Region.of(options.region())
          : new DefaultAwsRegionProviderChain().getRegion();
    } catch (final SdkException e) {
      return Region.US_EAST_1;
    }
  }

  @Override
  public void put(final String name, final long length, final Content content) {
    final String condition = ifNoneMatch;
    try (InputStream input = content.open()) {
      if (condition == null && exists(prefix + name)) {
        return;
      }
      if (length > PART_LENGTH) {
        putInParts(prefix + name, length, input, condition);
      } else {
        final byte[] bytes = input.readAllBytes();
        client.putObject(
            r ->
                r.bucket(bucket)
                    .key(prefix + name)
                    .ifNoneMatch(condition)
                    .contentMD5(md5(bytes))
                    .serverSideEncryption(options.encryption())
                    .ssekmsKeyId(options.kmsKey()),
            RequestBody.fromBytes(bytes));
      }
    } catch (final SdkException | IOException | UncheckedIOException e) {
      if (status(e) == NOT_IMPLEMENTED && condition != null) {
        ifNoneMatch = null;
        put(name, length, content);
      } else if (status(e) != EXISTS) {
        throw failure("write", name, e);
      }
    }
  }

  private boolean exists(final String key) {
    return client.listObjectsV2(r -> r.bucket(bucket).prefix(key).maxKeys(1)).contents().stream()
        .anyMatch(object -> object.key().equals(key));
  }

  private void putInParts(
      final String key, final long length, final InputStream input, final String condition)
      throws IOException {
    final int partLength = Math.toIntExact(Math.max(PART_LENGTH, length / MAX_PARTS + 1));
    final String id =
        client
            .createMultipartUpload(
                r ->
                    r.bucket(bucket)
                        .key(key)
                        .serverSideEncryption(options.encryption())
                        .ssekmsKeyId(options.kmsKey()))
            .uploadId();
    try {
      final List<CompletedPart> parts = new ArrayList<>();
      for (long at = 0; at < length; at += partLength) {
        final byte[] bytes = input.readNBytes(partLength);
        final int number = parts.size() + 1;
        final String tag =
            client
                .uploadPart(
                    r ->
                        r.bucket(bucket)
                            .key(key)
                            .uploadId(id)
                            .partNumber(number)
                            .contentMD5(md5(bytes)),
                    RequestBody.fromBytes(bytes))
                .eTag();
        parts.add(CompletedPart.builder().partNumber(number).eTag(tag).build());
      }
      client.completeMultipartUpload(
          r ->
              r.bucket(bucket)
                  .key(key)
                  .uploadId(id)
                  .ifNoneMatch(condition)
                  .multipartUpload(upload -> upload.parts(parts)));
    } catch (final RuntimeException | IOException e) {
      try {
        client.abortMultipartUpload(r -> r.bucket(bucket).key(key).uploadId(id));
      } catch (final SdkException alsoFailed) {
        e.addSuppressed(alsoFailed);
      }
      throw e;
    }
  }

  private static String md5(final byte[] bytes) {
    return Base64.getEncoder().encodeToString(Md5Utils.computeMD5Hash(bytes));
  }

  @Override
  public <T> T get(final String name, final Reader<T> reader) {
    try (var input = client.getObject(r -> r.bucket(bucket).key(prefix + name))) {
      return reader.read(input);
    } catch (final SdkException | IOException | UncheckedIOException e) {
      throw code(e).equals("NoSuchKey")
          ? ArchiveException.missing(locate(name))
          : failure("read", name, e);
    }
  }

  @Override
  public List<String> page(final String folder, final String after) {
    try {
      // A page of the store may be empty although more follow.
      for (final var page :
          client.listObjectsV2Paginator(
              r ->
                  r.bucket(bucket)
                      .prefix(prefix + folder)
                      .startAfter(after.isEmpty() ? null : prefix + after))) {
        if (!page.contents().isEmpty()) {
          return page.contents().stream().map(o -> o.key().substring(prefix.length())).toList();
        }
      }
      return List.of();
    } catch (final SdkException | UncheckedIOException e) {
      throw failure("list", folder, e);
    }
  }

  @Override
  public void delete(final String name) {
    try {
      client.deleteObject(r -> r.bucket(bucket).key(prefix + name));
    } catch (final SdkException | UncheckedIOException e) {
      throw failure("delete", name, e);
    }
  }

  @Override
  public String locate(final String name) {
    return SCHEME + bucket + "/" + prefix + name;
  }

  @Override
  public void close() {
    client.close();
    credentials.close();
  }

  private static int status(final Exception e) {
    return e instanceof S3Exception s3 ? s3.statusCode() : 0;
  }

  private static String code(final Exception e) {
    return e instanceof S3Exception s3 && s3.awsErrorDetails() != null
        ? String.valueOf(s3.awsErrorDetails().errorCode())
        : "";
  }

  private static String outage(final Exception e) {
    for (Throwable cause = e; cause != null; cause = cause.getCause()) {
      if (cause instanceof UnknownHostException) {
        return "the host "
            + cause.getMessage()
            + " is unknown: check --s3-endpoint, --s3-region and --s3-path-style";
      }
    }
    return "the store is down or full";
  }

  private ArchiveException failure(final String verb, final String name, final Exception e) {
    final int status = status(e);
    final String remedy;
    if (code(e).matches(".*(Quota|Timeout|Expired|Digest|Incomplete|NoSuchUpload).*")) {
      remedy = null;
    } else if (status == NOT_FOUND) {
      remedy =
          "the bucket "
              + bucket
              + " does not exist: create it, or check its name and --s3-path-style";
    } else if (status == 401 || status == 403) {
      remedy =
          "the store refuses the credentials: check the access key, the secret and the bucket's policy";
    } else if (status == 301 || status == 400 || status == 405 || status == NOT_IMPLEMENTED) {
      remedy =
          "the store refuses the request: check --s3-region, --s3-endpoint and --s3-encryption";
    } else {
      remedy = null;
    }
    return new ArchiveException(
        remedy == null ? Kind.UNAVAILABLE : Kind.FATAL,
        "cannot "
            + verb
            + " "
            + locate(name)
            + ": "
            + (remedy == null ? outage(e) : remedy)
            + " ("
            + e.getMessage()
            + ")",
        e);
  }
}
