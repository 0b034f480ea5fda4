package io.synod.archive;

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongConsumer;

/** Reports how many bytes have been read from a stream into arrays. */
final class CountingInput extends FilterInputStream {
  private final LongConsumer progress;
  private long done;

  CountingInput(final InputStream input, final LongConsumer progress) {
    super(input);
    this.progress = progress;
  }

  @Override
  public int read(final byte[] bytes, final int offset, final int length) throws IOException {
    final int count = in.read(bytes, offset, length);
    if (count > 0) {
      done += count;
      progress.accept(done);
    }
    return count;
  }
}
