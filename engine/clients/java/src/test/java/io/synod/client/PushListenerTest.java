package io.synod.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import org.junit.jupiter.api.Test;

class PushListenerTest {
  @Test
  void shouldWarnOfLostPushesByDefault() {
    final PushListener listener = (instance, buffer, offset, length) -> {};
    final List<LogRecord> records = new ArrayList<>();
    // Without another provider, System.Logger writes to java.util.logging.
    final Logger logger = Logger.getLogger(PushListener.class.getName());
    logger.setFilter(records::add);
    try {
      listener.onMissed(3);
    } finally {
      logger.setFilter(null);
    }

    assertEquals(List.of(Level.WARNING), records.stream().map(LogRecord::getLevel).toList());
    final String text = new SimpleFormatter().formatMessage(records.get(0));
    assertTrue(text.startsWith("3 pushes were lost: override PushListener.onMissed"), text);
  }
}
