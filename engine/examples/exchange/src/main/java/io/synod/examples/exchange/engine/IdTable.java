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
 *
 * <p>Most look-ups are for a new id, and each entry that they visit is a cache miss. A bucket
 * therefore has a Bloom filter of 32 bits beside the position of its first entry.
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

  private static final int FIRST_OFFSET = 0;
  private static final int FILTER_OFFSET = 4;
  private static final int BUCKET_LENGTH = 8;

  /** The highest five bits of a hash select its bit in a filter, and the lowest ones its bucket. */
  private static final int FILTER_SHIFT = Integer.SIZE - 5;

  private static final int PREFETCHED = 16;

  private final PagedMemory entries;

  /** There is one bucket for every two entries. */
  private final PagedMemory buckets;

  private final ClientOrderId storedId = new ClientOrderId();
  private final int[] chains = new int[PREFETCHED];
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
    if (size == 0) {
      return NONE;
    }
    final int hash = id.hashCode();
    final UnsafeBuffer bucket = bucketOf(hash);
    final boolean mayExist = (bucket.getInt(FILTER_OFFSET) & filterBit(hash)) != 0;
    int position = mayExist ? bucket.getInt(FIRST_OFFSET) : NONE;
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
    if (size++ % 2 == 0) {
      split();
    }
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
    for (int i = 0; i < bucketCount(); i++) {
      empty(i);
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
    final int added = bucketCount() - 1;
    final int older = added - Integer.highestOneBit(added);
    if (older % PREFETCHED == 0 && added > PREFETCHED) {
      prefetch(older);
    }
    empty(added);
    int position = bucket(older).getInt(FIRST_OFFSET);
    empty(older);
    while (position != NONE) {
      final int next = entries.at(position).getInt(NEXT_OFFSET);
      link(position, id(position));
      position = next;
    }
  }

  /**
   * Loads the entries of the next buckets to be split into the cache. It follows their chains side
   * by side, so that the misses overlap.
   */
  private void prefetch(final int firstBucket) {
    for (int i = 0; i < PREFETCHED; i++) {
      chains[i] = bucket(firstBucket + i).getInt(FIRST_OFFSET);
    }
    for (int count = PREFETCHED; count > 0; ) {
      final int before = count;
      count = 0;
      for (int i = 0; i < before; i++) {
        if (chains[i] != NONE) {
          chains[count++] = entries.at(chains[i]).getInt(NEXT_OFFSET);
        }
      }
    }
  }

  private void link(final int position, final ClientOrderId id) {
    final int hash = id.hashCode();
    final UnsafeBuffer bucket = bucketOf(hash);
    entries.at(position).putInt(NEXT_OFFSET, bucket.getInt(FIRST_OFFSET));
    bucket.putInt(FIRST_OFFSET, position);
    bucket.putInt(FILTER_OFFSET, bucket.getInt(FILTER_OFFSET) | filterBit(hash));
  }

  private void empty(final int index) {
    final UnsafeBuffer bucket = bucket(index);
    bucket.putInt(FIRST_OFFSET, NONE);
    bucket.putInt(FILTER_OFFSET, 0);
  }

  private int bucketCount() {
    return (size + 1) / 2;
  }

  private UnsafeBuffer bucketOf(final int hash) {
    final int half = Integer.highestOneBit(bucketCount());
    final int index = hash & (2 * half - 1);
    return bucket(index < bucketCount() ? index : index - half);
  }

  private UnsafeBuffer bucket(final int index) {
    return buckets.at(index * BUCKET_LENGTH);
  }

  private static int filterBit(final int hash) {
    return 1 << (hash >>> FILTER_SHIFT);
  }

  private static UnsafeBuffer narrowToValue(final UnsafeBuffer entry) {
    final int offset = ID_OFFSET + entry.getByte(ID_LENGTH_OFFSET);
    entry.wrap(entry, offset, entry.getByte(LENGTH_OFFSET) - offset);
    return entry;
  }
}
