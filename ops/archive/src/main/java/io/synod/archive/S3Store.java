package io.synod.archive;

import io.synod.archive.ArchiveException.Kind;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import javax.net.ssl.TrustManager;
import org.agrona.CloseHelper;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.regions.providers.DefaultAwsRegionProviderChain;
import software.amazon.awssdk.retries.api.BackoffStrategy;
import software.amazon.awssdk.retries.api.RetryStrategy;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;
import software.amazon.awssdk.services.s3.model.CompletedPart;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.PutObjectResponse;
import software.amazon.awssdk.services.s3.model.S3Exception;
import software.amazon.awssdk.utils.Md5Utils;

/**
 * Keeps objects under a prefix of an S3 bucket. The SDK repeats a request that fails for a passing
 * reason. After the store has answered, it does so for about two minutes. Until then it gives up
 * soon, because the cause is more likely a wrong option.
 */
final class S3Store implements ObjectStore {
  static final String SCHEME = "s3://";

  private static final Logger LOG = LoggerFactory.getLogger(S3Store.class);
  private static final Duration ATTEMPT_TIMEOUT = Duration.ofMinutes(2);
  private static final int MAX_ATTEMPTS = 30;
  private static final BackoffStrategy BACK_OFF =
      BackoffStrategy.exponentialDelayWithoutJitter(Duration.ofMillis(100), Duration.ofSeconds(5));
  private static final int PART_LENGTH = 16 << 20;
  private static final int MAX_PARTS = 10_000;
  private static final int NOT_FOUND = 404;
  private static final int EXISTS = 412;
  private static final int NOT_IMPLEMENTED = 501;

  private interface Request<T> {
    T send() throws IOException;
  }

  private final String bucket;
  private final String prefix;
  private final StoreOptions options;
  private final DefaultCredentialsProvider credentials;
  private final S3Client firstClient;
  private final S3Client patientClient;
  private volatile String ifNoneMatch = "*";
  private volatile boolean hasAnswered;

  /** Whether the bucket has given an object from this store a version. */
  private volatile boolean isVersioned;

  private volatile boolean mayDeleteVersions = true;

  S3Store(final String location, final StoreOptions options) {
    final String[] parts = location.substring(SCHEME.length()).split("/+", 2);
    if (parts[0].isEmpty()) {
      throw new ArchiveException(location + " names no bucket: use s3://BUCKET/PREFIX");
    }
    bucket = parts[0];
    prefix = parts.length < 2 || parts[1].isEmpty() ? "" : parts[1].replaceAll("/+$", "") + "/";
    this.options = options;
    final TrustManager[] authorities = CaBundle.trustManagers();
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
    final S3ClientBuilder builder =
        S3Client.builder()
            .httpClientBuilder(
                UrlConnectionHttpClient.builder()
                    .socketTimeout(Duration.ofSeconds(30))
                    .tlsTrustManagersProvider(() -> authorities))
            .credentialsProvider(credentials)
            .endpointOverride(options.endpoint())
            .region(region(options))
            .forcePathStyle(options.isPathStyle())
            // Many compatible stores lack the newer checksums. All of them check Content-MD5.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED);
    // The socket's timeout does not cover a write that blocks.
    firstClient =
        builder.overrideConfiguration(c -> c.apiCallAttemptTimeout(ATTEMPT_TIMEOUT)).build();
    patientClient =
        builder
            .overrideConfiguration(
                c ->
                    c.apiCallAttemptTimeout(ATTEMPT_TIMEOUT)
                        .apiCallTimeout(ATTEMPT_TIMEOUT.multipliedBy(2))
                        .retryStrategy(patientStrategy(location)))
            .build();
  }

  private static RetryStrategy patientStrategy(final String location) {
    final BackoffStrategy logged =
        attempt -> {
          final Duration pause = BACK_OFF.computeDelay(attempt);
          if (attempt > 1) {
            LOG.warn(
                "a request to {} has failed; trying again in {} ms", location, pause.toMillis());
          }
          return pause;
        };
    return AwsRetryStrategy.standardRetryStrategy().toBuilder()
        .maxAttempts(MAX_ATTEMPTS)
        .backoffStrategy(logged)
        .throttlingBackoffStrategy(logged)
        .circuitBreakerEnabled(false)
        // The bytes of an upload were damaged on their way.
        .retryOnException(e -> code(e).matches(".*(Digest|Incomplete).*"))
        .build();
  }

  private S3Client client() {
    return hasAnswered ? patientClient : firstClient;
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
    send(
        "write",
        name,
        () -> {
          write(name, length, content);
          return null;
        });
  }

  private void write(final String name, final long length, final Content content)
      throws IOException {
    final String condition = ifNoneMatch;
    try (InputStream input = content.open()) {
      if (condition == null && exists(prefix + name)) {
        return;
      }
      if (length > PART_LENGTH) {
        putInParts(prefix + name, length, input, condition);
      } else {
        final byte[] bytes = input.readAllBytes();
        final PutObjectResponse response =
            client()
                .putObject(
                    r ->
                        r.bucket(bucket)
                            .key(prefix + name)
                            .ifNoneMatch(condition)
                            .contentMD5(md5(bytes))
                            .serverSideEncryption(options.encryption())
                            .ssekmsKeyId(options.kmsKey()),
                    RequestBody.fromBytes(bytes));
        isVersioned = response.versionId() != null;
      }
    } catch (final S3Exception e) {
      if (e.statusCode() == NOT_IMPLEMENTED && condition != null) {
        ifNoneMatch = null;
        write(name, length, content);
      } else if (e.statusCode() != EXISTS && !wasCompleted(prefix + name, e)) {
        throw e;
      }
    }
  }

  /** If the answer to the end of an upload is lost, the SDK's next attempt finds no upload. */
  private boolean wasCompleted(final String key, final S3Exception e) {
    return code(e).equals("NoSuchUpload") && exists(key);
  }

  private boolean exists(final String key) {
    return client().listObjectsV2(r -> r.bucket(bucket).prefix(key).maxKeys(1)).contents().stream()
        .anyMatch(object -> object.key().equals(key));
  }

  private void putInParts(
      final String key, final long length, final InputStream input, final String condition)
      throws IOException {
    final int partLength = Math.toIntExact(Math.max(PART_LENGTH, length / MAX_PARTS + 1));
    final String id =
        client()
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
            client()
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
      client()
          .completeMultipartUpload(
              r ->
                  r.bucket(bucket)
                      .key(key)
                      .uploadId(id)
                      .ifNoneMatch(condition)
                      .multipartUpload(upload -> upload.parts(parts)));
    } catch (final RuntimeException | IOException e) {
      try {
        client().abortMultipartUpload(r -> r.bucket(bucket).key(key).uploadId(id));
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
    try (InputStream input = new Download(name)) {
      return reader.read(input);
    } catch (final IOException e) {
      throw failure("read", name, e);
    }
  }

  @Override
  public List<String> page(final String folder, final String after) {
    return send("list", folder, () -> firstPage(folder, after));
  }

  /** A page of the store may be empty although more follow. */
  private List<String> firstPage(final String folder, final String after) {
    for (final var page :
        client()
            .listObjectsV2Paginator(
                r ->
                    r.bucket(bucket)
                        .prefix(prefix + folder)
                        .startAfter(after.isEmpty() ? null : prefix + after))) {
      // In a versioned bucket SeaweedFS repeats the name after which it should start.
      final List<String> names =
          page.contents().stream()
              .map(o -> o.key().substring(prefix.length()))
              .filter(name -> !name.equals(after))
              .toList();
      if (!names.isEmpty()) {
        return names;
      }
    }
    return List.of();
  }

  @Override
  public void delete(final String name) {
    send("delete", name, () -> client().deleteObject(r -> r.bucket(bucket).key(prefix + name)));
  }

  /** In a versioned bucket, a plain deletion would keep the object and add a delete marker. */
  @Override
  public void discard(final String name) {
    if (!isVersioned || !mayDeleteVersions || !send("delete", name, () -> deleteVersion(name))) {
      delete(name);
    }
  }

  /** Returns false if the bucket's policy or an object lock forbids this. */
  private boolean deleteVersion(final String name) {
    try {
      final String version =
          client().headObject(r -> r.bucket(bucket).key(prefix + name)).versionId();
      client().deleteObject(r -> r.bucket(bucket).key(prefix + name).versionId(version));
      return true;
    } catch (final S3Exception e) {
      if (e.statusCode() == NOT_FOUND) {
        // Another archiver was faster.
        return true;
      }
      if (failure("delete", name, e).kind() != Kind.FATAL) {
        throw e;
      }
      mayDeleteVersions = false;
      LOG.warn(
          "{} keeps versions and refuses to delete one, so each merged chunk and each old mark"
              + " leaves a delete marker: allow s3:DeleteObjectVersion, or let the bucket expire"
              + " noncurrent versions and delete markers ({})",
          locate(""),
          e.getMessage());
      return false;
    }
  }

  @Override
  public String locate(final String name) {
    return SCHEME + bucket + "/" + prefix + name;
  }

  @Override
  public void close() {
    firstClient.close();
    patientClient.close();
    credentials.close();
  }

  private <T> T send(final String verb, final String name, final Request<T> request) {
    try {
      final T result = request.send();
      hasAnswered = true;
      return result;
    } catch (final SdkException | IOException | UncheckedIOException e) {
      throw failure(verb, name, e);
    }
  }

  private static int status(final Exception e) {
    return e instanceof S3Exception s3 ? s3.statusCode() : 0;
  }

  private static String code(final Throwable e) {
    return e instanceof S3Exception s3 && s3.awsErrorDetails() != null
        ? String.valueOf(s3.awsErrorDetails().errorCode())
        : "";
  }

  /** Returns the first cause of a type, or null. */
  private static Throwable cause(final Throwable failure, final Class<?> type) {
    return failure == null || type.isInstance(failure) ? failure : cause(failure.getCause(), type);
  }

  private static String outage(final Exception e) {
    final Throwable unknownHost = cause(e, UnknownHostException.class);
    if (unknownHost != null) {
      return "the host "
          + unknownHost.getMessage()
          + " is unknown: check --s3-endpoint, --s3-region and --s3-path-style";
    }
    return cause(e, CertificateException.class) != null
        ? CaBundle.REMEDY
        : "the store is down or full, or the connection to it has failed";
  }

  private ArchiveException failure(final String verb, final String name, final Exception e) {
    if (code(e).equals("NoSuchKey")) {
      return ArchiveException.missing(locate(name));
    }
    final int status = status(e);
    final String remedy;
    if (code(e).matches(".*(Quota|Timeout|Expired|Digest|Incomplete|NoSuchUpload).*")) {
      remedy = null;
    } else if (!hasAnswered && cause(e, CertificateException.class) != null) {
      remedy = CaBundle.REMEDY;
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
        String.format(
            "cannot %s %s: %s (%s)",
            verb, locate(name), remedy == null ? outage(e) : remedy, e.getMessage()),
        e);
  }

  /**
   * Reads an object, and continues at the same position if the connection ends early. The SDK's
   * attempts cover a response only up to its headers.
   */
  private final class Download extends InputStream {
    private final String name;
    private ResponseInputStream<GetObjectResponse> body;
    private long position;

    /** The length of the object, or -1 while it is unknown. */
    private long length = -1;

    Download(final String name) {
      this.name = name;
    }

    @Override
    public int read() {
      final byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(final byte[] bytes, final int offset, final int count) {
      for (int attempt = 1; position != length; attempt++) {
        try {
          return receive(bytes, offset, count);
        } catch (final IOException | UncheckedIOException | SdkException e) {
          if (attempt == MAX_READS || Thread.currentThread().isInterrupted()) {
            throw failure("read", name, e);
          }
        }
      }
      return -1;
    }

    @Override
    public void close() {
      CloseHelper.quietClose(body);
      body = null;
    }

    private int receive(final byte[] bytes, final int offset, final int count) throws IOException {
      try {
        if (body == null) {
          open();
        }
        final int received = body.read(bytes, offset, count);
        // The JDK reports a connection that was closed early as the end of the stream.
        if (received < 0 && position < length) {
          throw new EOFException("received only " + position + " of " + length + " bytes");
        }
        position += Math.max(0, received);
        return received;
      } catch (final IOException | RuntimeException e) {
        close();
        throw e;
      }
    }

    private void open() throws IOException {
      final String range = position == 0 ? null : "bytes=" + position + "-";
      body =
          send(
              "read",
              name,
              () -> client().getObject(r -> r.bucket(bucket).key(prefix + name).range(range)));
      // A store or a proxy may ignore the range, and send the whole object.
      if (body.response().contentRange() == null) {
        length = Objects.requireNonNullElse(body.response().contentLength(), -1L);
        body.skipNBytes(position);
      }
    }
  }
}
