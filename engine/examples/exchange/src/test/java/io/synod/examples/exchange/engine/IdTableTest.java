package io.synod.examples.exchange.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.synod.examples.exchange.protocol.ClientOrderId;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.SplittableRandom;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class IdTableTest {
  private record Entry(int position, UnsafeBuffer value) {}

  private final SplittableRandom random = new SplittableRandom(1);
  private final PagedMemory.Pool pool = new PagedMemory.Pool();

  /** The later days get pages that hold the entries and the buckets of earlier ones. */
  @Test
  void shouldKeepEntriesOfAllLengthsAtTheirPositionsAcrossASnapshot() {
    final IdTable table = new IdTable(pool);
    final IdTable loaded = new IdTable(pool);
    for (final int count : new int[] {40_000, 0, 1, 30_000}) {
      final Map<ClientOrderId, Entry> expected = new HashMap<>();
      fill(table, expected, count);
      check(table, expected);

      final ByteBuffer bytes = ByteBuffer.allocate((int) table.bytes() + Integer.BYTES);
      table.save((buffer, offset, length) -> buffer.getBytes(offset, bytes, length));
      bytes.flip();
      loaded.load((buffer, offset, length) -> buffer.putBytes(offset, bytes, length));

      assertEquals(table.bytes(), loaded.bytes());
      fill(loaded, expected, count + 1_000);
      check(loaded, expected);
      table.clear();
      loaded.clear();
    }
  }

  private void fill(final IdTable table, final Map<ClientOrderId, Entry> expected, final int size) {
    while (expected.size() < size) {
      final UnsafeBuffer text = randomBytes(ClientOrderId.LENGTH);
      final int length = 1 + random.nextInt(ClientOrderId.LENGTH);
      text.setMemory(length, ClientOrderId.LENGTH - length, (byte) 0);
      final ClientOrderId id = new ClientOrderId().read(text, 0);
      if (!expected.containsKey(id)) {
        assertEquals(IdTable.NONE, table.find(id));
        final UnsafeBuffer value = randomBytes(1 + random.nextInt(81));
        expected.put(id, new Entry(table.add(id, value), value));
      }
    }
  }

  private static void check(final IdTable table, final Map<ClientOrderId, Entry> expected) {
    assertEquals(expected.size(), table.size());
    expected.forEach(
        (id, entry) -> {
          assertEquals(entry.position, table.find(id));
          assertEquals(entry.value, table.value(entry.position));
        });
  }

  private UnsafeBuffer randomBytes(final int length) {
    final byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return new UnsafeBuffer(bytes);
  }
}
