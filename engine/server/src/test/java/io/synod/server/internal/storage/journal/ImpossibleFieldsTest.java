package io.synod.server.internal.storage.journal;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.synod.codec.journal.RecordEncoder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files with valid checksums and impossible contents must be refused with a reason. */
class ImpossibleFieldsTest {
  @TempDir private Path scratch;

  @Test
  void shouldRefuseAVoteForANegativeInstance() throws IOException {
    final RecoveryFuzzTarget target =
        new RecoveryFuzzTarget(scratch, RecoveryFuzzTarget.Part.SEGMENT);
    final byte[] segment = target.seeds().get(0).clone();
    final int body = new String(segment, StandardCharsets.ISO_8859_1).indexOf("learned");
    new RecordEncoder()
        .wrap(new UnsafeBuffer(segment), body - RecordEncoder.ENCODED_LENGTH)
        .instance(-1);

    assertFalse(target.run(segment));
  }

  @Test
  void shouldRefuseATruncationMarkWhoseBallotOverflows() throws IOException {
    final String mark = "firstSegment=1 firstRecord=1 through=1 promised=9999999999999999999";

    assertFalse(
        new RecoveryFuzzTarget(scratch, RecoveryFuzzTarget.Part.TRUNCATED)
            .run(mark.getBytes(StandardCharsets.ISO_8859_1)));
  }
}
