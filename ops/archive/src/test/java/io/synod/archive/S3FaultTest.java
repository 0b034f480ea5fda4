package io.synod.archive;

import static io.synod.archive.Histories.assertFails;
import static io.synod.archive.Histories.assertReads;
import static io.synod.archive.Histories.snapshot;
import static io.synod.archive.Histories.write;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import io.synod.archive.ArchiveException.Kind;
import io.synod.net.tls.Identity.Role;
import io.synod.pki.TemporaryAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Reads an archive from a server that has a private authority, and fails as the test directs. */
class S3FaultTest {
  enum Fault {
    /** The connection ends after half of the body. */
    CUT,
    /** The same, in an answer that states no length. */
    SILENT_CUT,
    /** The connection ends after the headers. */
    NO_BODY,
    FLIPPED_BIT,
    BUSY
  }

  @TempDir private Path temp;

  private final Queue<Fault> faults = new ConcurrentLinkedQueue<>();
  private ObjectStore files;
  private HttpsServer server;
  private Map<String, String> properties;
  private volatile boolean ignoresRanges;

  @BeforeEach
  void start() throws IOException {
    files = new DirectoryStore(temp.resolve("bucket"));
    final Archive archive = Histories.create(files);
    write(archive, 1, 50, 50, 0);
    snapshot(archive, temp, 25);

    final TemporaryAuthority authority = new TemporaryAuthority(temp, 1);
    server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.setHttpsConfigurator(
        new HttpsConfigurator(authority.context(Role.MEMBER, "127.0.0.1:1").sslContext()));
    server.createContext("/", this::serve);
    server.start();

    final Path bundle = Files.writeString(temp.resolve("bundle.pem"), authority.certificate());
    final Path config = Files.writeString(temp.resolve("config"), "[default]\nca_bundle=" + bundle);
    properties =
        Map.of(
            "aws.accessKeyId", "a",
            "aws.secretAccessKey", "b",
            "aws.caBundle", "",
            "aws.configFile", config.toString());
    properties.forEach(System::setProperty);
  }

  @AfterEach
  void stop() {
    properties.keySet().forEach(System::clearProperty);
    server.stop(0);
  }

  @ParameterizedTest
  @EnumSource(names = {"CUT", "SILENT_CUT", "NO_BODY", "FLIPPED_BIT"})
  @Tag("thorough")
  void shouldReadEveryKindOfObjectAfterAFaultyTransfer(final Fault fault) throws IOException {
    faults.add(fault);
    try (Archive archive = open()) {
      faults.add(fault);
      assertReads(archive, 0, 50);
      faults.add(fault);
      archive.download(archive.snapshots().get(0), temp.resolve("copy"), done -> {});
    }

    assertEquals(-1, Files.mismatch(temp.resolve("snapshot"), temp.resolve("copy")));
    assertTrue(faults.isEmpty());
  }

  @Test
  void shouldGiveUpSoonIfTheStoreHasNeverAnswered() {
    faults.addAll(Collections.nCopies(10, Fault.BUSY));

    assertEquals(Kind.UNAVAILABLE, assertFails("is down", this::open).kind());
  }

  @Test
  void shouldGiveUpADownloadThatMakesNoProgress() {
    try (Archive archive = open()) {
      faults.addAll(Collections.nCopies(ObjectStore.MAX_READS, Fault.NO_BODY));
      assertEquals(
          Kind.UNAVAILABLE, assertFails("cannot read", () -> assertReads(archive, 0, 50)).kind());
    }
  }

  /** By default the SDK gives up after four attempts. */
  @Test
  @Tag("thorough")
  void shouldContinueADownloadThroughAnOutage() {
    try (Archive archive = open()) {
      faults.addAll(List.of(Fault.CUT, Fault.CUT));
      faults.addAll(Collections.nCopies(5, Fault.BUSY));
      assertReads(archive, 0, 50);
    }
  }

  @Test
  void shouldContinueADownloadIfTheStoreIgnoresRanges() {
    ignoresRanges = true;
    try (Archive archive = open()) {
      faults.addAll(List.of(Fault.CUT, Fault.CUT));
      assertReads(archive, 0, 50);
    }
  }

  @Test
  void shouldCallAnObjectDamagedIfTwoReadsAgree() {
    try (Archive archive = open()) {
      faults.addAll(List.of(Fault.FLIPPED_BIT, Fault.FLIPPED_BIT));
      assertEquals(Kind.DAMAGED, assertFails("keep it", () -> assertReads(archive, 0, 50)).kind());
    }
  }

  @Test
  @Tag("slow")
  void shouldAcceptAnUnknownUploadOnlyIfItsObjectExists() {
    final byte[] bytes = new byte[17 << 20];
    try (Archive archive = open()) {
      files.put("completed", new byte[0]);
      archive.store().put("completed", bytes);

      assertFails("cannot write", () -> archive.store().put("lost", bytes));
    }
  }

  @Test
  void shouldSayHowToTrustThePrivateAuthority() throws IOException {
    System.setProperty("aws.caBundle", "absent.pem");
    assertFails("there is no such file: absent.pem", this::open);

    System.setProperty("aws.caBundle", "");
    Files.writeString(temp.resolve("config"), "");
    assertEquals(Kind.FATAL, assertFails("authority in AWS_CA_BUNDLE", this::open).kind());
  }

  private Archive open() {
    final URI endpoint = URI.create("https://127.0.0.1:" + server.getAddress().getPort());
    return Archive.open("s3://bucket", new StoreOptions(endpoint, "us-east-1", true, null, null));
  }

  private void serve(final HttpExchange exchange) throws IOException {
    final String query = exchange.getRequestURI().getQuery();
    if (!exchange.getRequestMethod().equals("GET")) {
      forgetUpload(exchange, query);
    } else if (query == null) {
      sendObject(exchange, exchange.getRequestURI().getPath().substring("/bucket/".length()));
    } else {
      final String keys =
          files.page("", parameter(query, "start-after")).stream()
              .filter(name -> name.startsWith(parameter(query, "prefix")))
              .map(name -> "<Contents><Key>" + name + "</Key></Contents>")
              .collect(Collectors.joining("", "<ListBucketResult>", "</ListBucketResult>"));
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(keys.getBytes(StandardCharsets.UTF_8));
    }
    exchange.close();
  }

  /** Takes the parts of an upload, and does not know the upload at its end. */
  private static void forgetUpload(final HttpExchange exchange, final String query)
      throws IOException {
    exchange.getRequestBody().readAllBytes();
    final boolean isEnd = query.startsWith("uploadId") && !query.contains("partNumber");
    final String answer =
        isEnd
            ? "<Error><Code>NoSuchUpload</Code></Error>"
            : "<Result><UploadId>1</UploadId></Result>";
    exchange.sendResponseHeaders(isEnd ? 404 : 200, 0);
    exchange.getResponseBody().write(answer.getBytes(StandardCharsets.UTF_8));
  }

  private static String parameter(final String query, final String name) {
    return Arrays.stream(query.split("&", -1))
        .filter(pair -> pair.startsWith(name + "="))
        .map(pair -> pair.substring(name.length() + 1))
        .collect(Collectors.joining());
  }

  private void sendObject(final HttpExchange exchange, final String name) throws IOException {
    final Fault fault = faults.poll();
    if (fault == Fault.BUSY) {
      exchange.sendResponseHeaders(503, -1);
      return;
    }
    final byte[] bytes = Files.readAllBytes(temp.resolve("bucket").resolve(name));
    bytes[bytes.length / 2] ^= (byte) (fault == Fault.FLIPPED_BIT ? 1 : 0);
    final String range = ignoresRanges ? null : exchange.getRequestHeaders().getFirst("Range");
    final int from = range == null ? 0 : Integer.parseInt(range.replaceAll("\\D", ""));
    final int length = bytes.length - from;
    if (range != null) {
      exchange
          .getResponseHeaders()
          .add("Content-Range", "bytes " + from + "-" + (bytes.length - 1) + "/" + bytes.length);
    }
    exchange.sendResponseHeaders(range == null ? 200 : 206, fault == Fault.SILENT_CUT ? 0 : length);
    final boolean isCut = fault == Fault.CUT || fault == Fault.SILENT_CUT;
    if (fault != Fault.NO_BODY) {
      exchange.getResponseBody().write(bytes, from, isCut ? length / 2 : length);
    }
    exchange.getResponseBody().flush();
    if (fault == Fault.CUT || fault == Fault.NO_BODY) {
      throw new IOException("this makes the server close the connection");
    }
  }
}
