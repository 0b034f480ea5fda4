package io.synod.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.gson.GsonBuilder;
import com.google.gson.ToNumberPolicy;
import com.google.gson.reflect.TypeToken;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Reads an offset that the connector of release 0.1.0 has made. Never change that file. */
class FrozenOffsetTest {
  @Test
  void shouldContinueAfterTheSameEventOfTheSameHistory() throws IOException {
    final Map<String, Object> stored =
        new GsonBuilder()
            .setObjectToNumberStrategy(ToNumberPolicy.LONG_OR_DOUBLE)
            .create()
            .fromJson(
                Files.readString(Path.of("src/test/specimens/0.1.0-offset.json")),
                new TypeToken<Map<String, Object>>() {});

    final FeedOffset offset = FeedOffset.parse(stored);

    assertEquals(1_633_669_866, offset.clusterId());
    assertEquals(8_123_456_789_012_345_678L, offset.historyId());
    assertEquals(5_000_000_000L, offset.event());
  }
}
