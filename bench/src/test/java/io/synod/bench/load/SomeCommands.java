package io.synod.bench.load;

import org.agrona.MutableDirectBuffer;

/** A finite source of echo commands. */
public final class SomeCommands implements CommandSupplier {
  private final CommandSupplier source;
  private int left;

  public SomeCommands(final int length, final int count) {
    source = CommandSupplier.echo(length);
    left = count;
  }

  @Override
  public int next(final MutableDirectBuffer buffer, final int offset) {
    return left-- > 0 ? source.next(buffer, offset) : 0;
  }

  @Override
  public double gap() {
    return source.gap();
  }
}
