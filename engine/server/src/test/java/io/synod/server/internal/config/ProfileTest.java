package io.synod.server.internal.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

class ProfileTest {
  private static final Path PROJECT = Path.of(System.getProperty("synod.project"));

  @Test
  void shouldChangeOnlyDefaultsAndNothingThatTheNodesMustAgreeOn() {
    final NodeConfig small = sample().set("session.limit", "1024").set("profile", "Small").build();

    assertEquals(1 << 20, small.termLength());
    assertEquals(1024, small.sessionLimit());
    assertEquals(sample().build().fingerprint(), small.fingerprint());
  }

  @Test
  void shouldRejectAnUnknownProfile() {
    final String message =
        assertThrows(IllegalArgumentException.class, sample().set("profile", "tiny")::build)
            .getMessage();
    assertTrue(message.contains("profile=tiny must be one of default, small"), message);
  }

  @Test
  void shouldDocumentEveryDefaultThatItChanges() throws IOException {
    final String page = Files.readString(PROJECT.resolve("engine/docs/operations/sizing.md"));
    Profile.SMALL
        .defaults()
        .forEach((name, text) -> assertTrue(page.contains("`" + name + "=" + text + "`"), name));
  }

  private static NodeConfig.Builder sample() {
    return NodeConfig.builder().load(PROJECT.resolve("ops/node.properties"));
  }
}
