package io.synod.server.internal.storage.datadir;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.junit.jupiter.api.Test;

class LineageTest {
  private final Lineage image = Lineage.NONE.next(7).next(-7);

  @Test
  void shouldLackEveryOtherRunFromTheSameImage() {
    final Lineage one = image.next(10);
    final Lineage other = image.next(20);

    assertTrue(one.lacks(other.current()));
    assertTrue(other.lacks(one.current()));
    assertTrue(one.next(1000).lacks(other.current()));
  }

  @Test
  void shouldNeverLackItsOwnIncarnationsAlthoughItKeepsOnlyTheNewest() {
    Lineage lineage = image;
    for (int i = 0; i < 2 * Lineage.MAX_EARLIER; i++) {
      final long last = lineage.current();
      lineage = lineage.next(i);
      for (final long own : new long[] {0, 1, image.current(), last, lineage.current()}) {
        assertFalse(lineage.lacks(own));
      }
    }
    assertEquals(Lineage.MAX_EARLIER, lineage.earlier().size());
  }

  /** Release 0.1.0 counts its starts, and drops the list from the manifest. */
  @Test
  void shouldNotJudgeTheIncarnationsBeforeARunOfAnEarlierRelease() {
    final Lineage lineage = Lineage.parse(Map.of("incarnation", "5000")).next(100);

    assertFalse(lineage.lacks(4000));
    assertFalse(lineage.lacks(5000));
    assertTrue(lineage.lacks(5001));
  }
}
