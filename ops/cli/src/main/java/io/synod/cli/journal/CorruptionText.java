package io.synod.cli.journal;

import io.synod.cli.Choice;
import io.synod.server.internal.storage.journal.tools.JournalCorruption;
import java.util.LinkedHashMap;
import java.util.Map;

/** Formats a journal corruption as a line of text or as JSON fields. */
final class CorruptionText {
  private CorruptionText() {}

  static String line(final JournalCorruption corruption, final JournalFiles files) {
    return String.format(
        "%s %s at %s:%s: %s",
        corruption.kind() == JournalCorruption.Kind.UNREADABLE ? "I/O ERROR" : "CORRUPT",
        Choice.word(corruption.kind()),
        files.name(corruption.file()),
        corruption.offset(),
        corruption.description());
  }

  static Map<String, Object> fields(final JournalCorruption corruption, final JournalFiles files) {
    final Map<String, Object> fields = new LinkedHashMap<>();
    fields.put("corruption", Choice.word(corruption.kind()));
    fields.put("file", files.name(corruption.file()));
    fields.put("offset", corruption.offset());
    fields.put("description", corruption.description());
    return fields;
  }
}
