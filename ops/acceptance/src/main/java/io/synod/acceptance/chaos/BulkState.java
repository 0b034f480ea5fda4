package io.synod.acceptance.chaos;

import io.synod.api.SnapshotInput;
import io.synod.api.SnapshotOutput;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Makes a state large with a fixed number of small objects. Every command replaces the oldest
 * entry. No reply depends on them, so only a comparison of whole states finds a difference.
 */
final class BulkState {
  private final Map<Integer, String> entries = new LinkedHashMap<>();
  private final int size;
  private int nextKey;

  BulkState(final int size) {
    this.size = size;
    while (nextKey < size) {
      add("entry " + nextKey);
    }
  }

  void add(final String text) {
    entries.put(nextKey, text);
    entries.remove(nextKey - size);
    nextKey++;
  }

  void save(final SnapshotOutput output) {
    output.writeInt(nextKey);
    entries.values().forEach(output::writeString);
  }

  void load(final SnapshotInput input) {
    entries.clear();
    nextKey = input.readInt();
    for (int key = nextKey - size; key < nextKey; key++) {
      entries.put(key, input.readString());
    }
  }
}
