package io.synod.examples.exchange.engine;

import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import io.synod.examples.exchange.protocol.ClientOrderId;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A hash table from client order ids to short values, to which entries can only be added. It grows
 * by linear hashing (Litwin, 1980), so it never pauses to rehash, and it is cleared in constant
 * time. The maps of Agrona and the JDK do neither, and would need an object for each id.
 *
 * <p>The entries lie one after another, and none crosses the end of a page:
 *
 * <pre>
 * int32  the position of the next entry in the same bucket
 * uint8  the length of the entry, or 0 if the rest of the page is unused
 * uint8  the length of the id
 * bytes  the id, and then the value
 * </pre>
 *
 * <p>An entry has the same position on every replica. The buckets differ, because the hash function
 * has a secret key, so they are not part of a snapshot.
 */
final class IdTable {
  /** The position of an entry that does not exist. */
  static final int NONE = -1;

  private static final int NEXT_OFFSET = 0;
  private static final int LENGTH_OFFSET = 4;
  private static final int ID_LENGTH_OFFSET = 5;
  private static final int ID_OFFSET = 6;
  private static final int MAX_ENTRY_LENGTH = Byte.MAX_VALUE;

  /** No entry starts closer to the end of a page, so an id can be accessed at its full length. */
  private static final int MIN_ROOM = ID_OFFSET + ClientOrderId.LENGTH;

  private final PagedMemory entries;

  /** The position of the first entry in each bucket. There are as many buckets as entries. */
  private final PagedMemory buckets;

  private final ClientOrderId storedId = new ClientOrderId();
  private int size;
  private int end;

  IdTable(final PagedMemory.Pool pool) {
    entries = new PagedMemory(pool);
    buckets = new PagedMemory(pool);
  }

  int size() {
    return size;
  }

  /** Returns the bytes in use. The table occupies up to two pages more. */
  long bytes() {
    return end + (long) size * Integer.BYTES;
  }

  /** Returns the position of the entry that has an id, or {@link #NONE}. */
  int find(final ClientOrderId id) {
    int position = size == 0 ? NONE : bucketOf(id).getInt(0);
    while (position != NONE && !id(position).equals(id)) {
      position = entries.at(position).getInt(NEXT_OFFSET);
    }
    return position;
  }

  /** Returns the id of an entry. It is valid until the next call on this table. */
  ClientOrderId id(final int position) {
    final UnsafeBuffer entry = entries.at(position);
    return storedId.read(entry, ID_OFFSET).truncate(entry.getByte(ID_LENGTH_OFFSET));
  }

  /** Returns a writable view of an entry's value. It is valid until the next call on this table. */
  UnsafeBuffer value(final int position) {
    return narrowToValue(entries.at(position));
  }

  /**
   * Adds an id that is not in the table with a value of up to 81 bytes, and returns its position.
   */
  int add(final ClientOrderId id, final DirectBuffer value) {
    split();
    return append(id, value);
  }

  void clear() {
    entries.release();
    buckets.release();
    size = 0;
    end = 0;
  }

  void save(final SnapshotOutput output) {
    output.writeInt(size);
    for (int position = 0; position < end; ) {
      final UnsafeBuffer entry = entries.at(position);
      final int length = entry.capacity() < MIN_ROOM ? 0 : entry.getByte(LENGTH_OFFSET);
      if (length > 0) {
        output.write(entry, LENGTH_OFFSET, length - LENGTH_OFFSET);
      }
      position += length > 0 ? length : entry.capacity();
    }
  }

  /** Fills an empty table. Creating all buckets first saves the splits. */
  void load(final SnapshotInput input) {
    size = input.readInt();
    for (int i = 0; i < size; i++) {
      bucket(i).putInt(0, NONE);
    }
    final byte[] bytes = new byte[MAX_ENTRY_LENGTH];
    final UnsafeBuffer entry = new UnsafeBuffer(bytes);
    for (int i = 0; i < size; i++) {
      entry.wrap(bytes);
      input.read(entry, LENGTH_OFFSET, ID_OFFSET - LENGTH_OFFSET);
      input.read(entry, ID_OFFSET, entry.getByte(LENGTH_OFFSET) - ID_OFFSET);
      storedId.read(entry, ID_OFFSET).truncate(entry.getByte(ID_LENGTH_OFFSET));
      append(storedId, narrowToValue(entry));
    }
  }

  private int append(final ClientOrderId id, final DirectBuffer value) {
    final int idLength = id.length();
    final int length = ID_OFFSET + idLength + value.capacity();
    final int position = allocate(length);
    final UnsafeBuffer entry = entries.at(position);
    entry.putByte(LENGTH_OFFSET, (byte) length);
    entry.putByte(ID_LENGTH_OFFSET, (byte) idLength);
    id.write(entry, ID_OFFSET);
    entry.putBytes(ID_OFFSET + idLength, value, 0, value.capacity());
    link(position, id);
    return position;
  }

  private int allocate(final int length) {
    final int room = PagedMemory.restOfPage(end);
    if (room < MIN_ROOM) {
      end += room;
    } else if (room < length) {
      entries.at(end).putByte(LENGTH_OFFSET, (byte) 0);
      end += room;
    }
    end += length;
    return end - length;
  }

  /** Adds a bucket, which takes about half of the entries of an older one. */
  private void split() {
    final int older = size - Integer.highestOneBit(size);
    bucket(size++).putInt(0, NONE);
    int position = bucket(older).getInt(0);
    bucket(older).putInt(0, NONE);
    while (position != NONE) {
      final int next = entries.at(position).getInt(NEXT_OFFSET);
      link(position, id(position));
      position = next;
    }
  }

  private void link(final int position, final ClientOrderId id) {
    final UnsafeBuffer bucket = bucketOf(id);
    entries.at(position).putInt(NEXT_OFFSET, bucket.getInt(0));
    bucket.putInt(0, position);
  }

  private UnsafeBuffer bucketOf(final ClientOrderId id) {
    final int half = Integer.highestOneBit(size);
    final int index = id.hashCode() & (2 * half - 1);
    return bucket(index < size ? index : index - half);
  }

  private UnsafeBuffer bucket(final int index) {
    return buckets.at(index * Integer.BYTES);
  }

  private static UnsafeBuffer narrowToValue(final UnsafeBuffer entry) {
    final int offset = ID_OFFSET + entry.getByte(ID_LENGTH_OFFSET);
    entry.wrap(entry, offset, entry.getByte(LENGTH_OFFSET) - offset);
    return entry;
  }
}
