package io.synod.archive;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Immutable objects with names. Implementations are thread-safe, and throw {@link
 * ArchiveException}.
 */
interface ObjectStore extends AutoCloseable {
  int MAX_READS = 5;

  /** The bytes of a new object. A store may read them several times. */
  interface Content {
    InputStream open() throws IOException;
  }

  /** Consumes an object. */
  interface Reader<T> {
    T read(InputStream input) throws IOException;
  }

  static ObjectStore at(final String location, final StoreOptions options) {
    if (location.startsWith(S3Store.SCHEME)) {
      return new S3Store(location, options);
    }
    // A mistyped URL or a stream must not become a local directory.
    if (location.matches("|-|s3:.*|.*://.*")) {
      throw new ArchiveException(
          "'" + location + "' is not a location: name a directory or s3://BUCKET/PREFIX");
    }
    return new DirectoryStore(Path.of(location));
  }

  /** Stores an object durably and atomically. An existing object of that name is left alone. */
  void put(String name, long length, Content content);

  default void put(final String name, final byte[] bytes) {
    put(name, bytes.length, () -> new ByteArrayInputStream(bytes));
  }

  <T> T get(String name, Reader<T> reader);

  /**
   * Reads an object that can be checked. A transfer can damage the bytes too, so the object counts
   * as damaged only if two reads in a row have the same wrong result.
   *
   * @param reader may be called several times. Equal bytes must give equal results.
   */
  default <T> T getIntact(final String name, final Reader<T> reader, final Predicate<T> isIntact) {
    T previous = null;
    for (int i = 0; i < MAX_READS; i++) {
      final T result = get(name, reader);
      if (isIntact.test(result)) {
        return result;
      }
      if (Objects.deepEquals(result, previous)) {
        throw ArchiveException.damaged(locate(name), "its checksum is wrong");
      }
      previous = result;
    }
    throw new ArchiveException(
        ArchiveException.Kind.UNAVAILABLE,
        "every read of " + locate(name) + " gives other bytes: check the store and the path to it",
        null);
  }

  /** Returns some of the next names in a folder, in ascending order, or none at the end. */
  List<String> page(String folder, String after);

  /** Returns the names in a folder that sort after a name. A page is fetched when it is needed. */
  default Stream<List<String>> pages(final String folder, final String after) {
    return Stream.iterate(
        page(folder, after),
        page -> !page.isEmpty(),
        page -> page(folder, page.get(page.size() - 1)));
  }

  default Iterable<String> list(final String folder, final String after) {
    return () -> pages(folder, after).flatMap(Collection::stream).iterator();
  }

  /** Deletes an object if it exists. */
  void delete(String name);

  /**
   * Deletes an object whose whole content a newer one holds. A store that keeps deleted objects
   * need not keep this one.
   */
  default void discard(final String name) {
    delete(name);
  }

  /** Returns the path or the URL of an object, for messages. */
  String locate(String name);

  @Override
  void close();
}
