package io.synod.archive;

import static io.synod.archive.Histories.assertFails;
import static io.synod.archive.Histories.assertReads;
import static io.synod.archive.Histories.merge;
import static io.synod.archive.Histories.names;
import static io.synod.archive.Histories.snapshot;
import static io.synod.archive.Histories.verify;
import static io.synod.archive.Histories.write;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.archive.ArchiveException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import software.amazon.awssdk.services.s3.S3Client;

@Tag("slow")
@Tag("s3")
class S3StoreTest {
  @TempDir private static Path temp;

  private static SeaweedFs server;

  @BeforeAll
  static void start() throws Exception {
    Assumptions.assumeTrue(SeaweedFs.isInstalled(), "weed is not on the PATH");
    server = new SeaweedFs(temp.resolve("s3"));
  }

  @AfterAll
  static void stop() {
    if (server != null) {
      server.close();
    }
  }

  private static ObjectStore store(final String prefix) {
    return ObjectStore.at(SeaweedFs.location(prefix), server.options());
  }

  @Test
  void shouldKeepMergeAndPruneAnArchive() throws IOException {
    try (Archive archive = Histories.create(store("a/b/"))) {
      write(archive, 1, 50, 10, 0);
      Retention.prune(archive, snapshot(archive, temp, 25), done -> {});
      write(archive, 44, 60, 4, 0);
      assertReads(archive, 33, 60);
      merge(archive, 60);

      final List<String> chunks = names(archive, ChunkEntry.FOLDER);
      assertEquals(1, chunks.size());
      assertReads(archive, 25, 60);
      assertEquals("0", verify(archive));
      archive.store().delete(chunks.get(0));
      assertFails("s3://synod/a/b/ lacks instances 26 to 60", () -> assertReads(archive, 25, 60));
      archive.store().put(chunks.get(0), new byte[99]);
      assertFails(chunks.get(0) + " is damaged", () -> assertReads(archive, 25, 60));
    }
  }

  @Test
  void shouldLeaveNoOldVersionsInAVersionedBucket() {
    try (S3Client client = server.client()) {
      client.createBucket(r -> r.bucket("versioned"));
      client.putBucketVersioning(
          r -> r.bucket("versioned").versioningConfiguration(c -> c.status("Enabled")));
      try (Archive archive = Histories.create(ObjectStore.at("s3://versioned", server.options()))) {
        write(archive, 1, 10, 5, 0);
        write(archive, 11, 20, 5, 0);
        merge(archive, 20);
        assertReads(archive, 0, 20);
      }

      final var listing = client.listObjectVersions(r -> r.bucket("versioned"));
      assertEquals(List.of(), listing.deleteMarkers());
      assertEquals(3, listing.versions().size(), listing::toString);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 100_000, 40 << 20})
  void shouldNeverReplaceAnObjectOfOneOrSeveralParts(final int length) {
    final byte[] bytes = new byte[length];
    new Random(1).nextBytes(bytes);
    try (ObjectStore store = store("once")) {
      store.put("of-" + length, bytes);
      store.put("of-" + length, new byte[length + 1]);

      assertArrayEquals(bytes, store.get("of-" + length, InputStream::readAllBytes));
    }
  }

  @Test
  void shouldListInPagesFromAnyName() {
    final List<String> names =
        LongStream.range(0, 1100)
            .mapToObj(i -> ChunkEntry.folderOf(i * 3000) + (10_000 + i))
            .toList();
    try (ObjectStore store = store("many")) {
      names.parallelStream().forEach(name -> store.put(name, new byte[0]));

      assertEquals(2, store.pages(ChunkEntry.FOLDER, "").count());
      assertEquals(names, store.pages(ChunkEntry.FOLDER, "").flatMap(List::stream).toList());
      assertEquals(
          names.subList(1000, 1100), store.page(ChunkEntry.FOLDER, ChunkEntry.folderOf(3_000_000)));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {100, 17 << 20})
  void shouldAskForEncryption(final int length) {
    final StoreOptions options = new StoreOptions(server.endpoint(), null, true, "AES256", null);
    try (ObjectStore store = ObjectStore.at(SeaweedFs.location("secret"), options);
        S3Client client = server.client()) {
      store.put("of-" + length, new byte[length]);

      assertEquals(
          "AES256",
          client
              .headObject(r -> r.bucket(SeaweedFs.BUCKET).key("secret/of-" + length))
              .serverSideEncryptionAsString());
    }
  }

  @Test
  void shouldExplainBadCredentialsAWrongBucketAndAWrongPrefix() {
    assertEquals(
        Kind.FATAL,
        assertFails(
                "the bucket absent does not exist",
                () -> Archive.open("s3://absent/a", server.options()))
            .kind());
    assertFails(
        "the bucket absent does not exist",
        () -> Archive.create("s3://absent/a", server.options(), 1, "", Histories.ORIGIN));
    assertFails(
        "is not a complete archive",
        () -> Archive.open(SeaweedFs.location("none"), server.options()));
    final String secret = System.setProperty("aws.secretAccessKey", "wrong");
    try {
      assertEquals(
          Kind.FATAL,
          assertFails(
                  "refuses the credentials",
                  () -> Archive.open(SeaweedFs.location("a"), server.options()))
              .kind());
    } finally {
      System.setProperty("aws.secretAccessKey", secret);
    }
  }

  @Test
  void shouldNameAnUnknownHostAndKeepTrying() {
    final StoreOptions options =
        new StoreOptions(URI.create("http://store.invalid"), null, false, null, null);
    assertEquals(
        Kind.UNAVAILABLE,
        assertFails("the host bucket.store.invalid", () -> Archive.open("s3://bucket/a", options))
            .kind());
  }

  @Test
  void shouldCatchUpAfterTheStoreWasDown() throws Exception {
    try (ArchivedCluster cluster = new ArchivedCluster(temp, 1)) {
      cluster.archiver(() -> store("live"));
      cluster.commit(10);
      cluster.awaitArchived(() -> store("live"));
      server.kill();
      try (ObjectStore store = store("live")) {
        cluster.commit(10);
        assertEquals(Kind.UNAVAILABLE, assertFails("is down", () -> store.page("", "")).kind());
      } finally {
        server.start();
      }

      cluster.assertComplete(() -> store("live"));
    }
  }
}
