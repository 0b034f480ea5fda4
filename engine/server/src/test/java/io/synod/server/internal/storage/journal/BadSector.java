package io.synod.server.internal.storage.journal;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.jna.Function;
import io.synod.test.ChildJvm;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * Makes one page of a file unreadable for whoever opens the file next, so that a read fails with
 * EIO and a mapping raises SIGBUS. Another process mounts a FUSE file over it, which needs root.
 * The test is skipped if that is not possible.
 */
public final class BadSector implements AutoCloseable {
  private static final int GETATTR = 3;
  private static final int SETATTR = 4;
  private static final int OPEN = 14;
  private static final int READ = 15;
  private static final int WRITE = 16;
  private static final int INIT = 26;
  private static final List<Integer> UNANSWERED = List.of(2, 36, 42);
  private static final int EIO = 5;
  private static final int ENOSYS = 38;
  private static final int O_RDWR = 2;
  private static final int MNT_DETACH = 2;
  private static final int PAGE_LENGTH = 4096;
  private static final int REQUEST_HEADER = 40;
  private static final int REPLY_HEADER = 16;
  private static final int MAX_LENGTH = 1 << 20;
  private static final char MOUNTED = '!';

  private final Process server;

  public BadSector(final Path file, final long offset) throws IOException {
    server =
        new ProcessBuilder(
                ChildJvm.command(List.of(), BadSector.class, file.toString(), "" + offset))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    assumeTrue(server.getInputStream().read() == MOUNTED, "FUSE cannot be mounted");
  }

  /** Ends the fault. The file must be closed. */
  @Override
  public void close() throws IOException {
    server.getOutputStream().close();
    server.onExit().join();
  }

  /** Serves the file until the standard input ends. */
  public static void main(final String[] arguments) throws IOException {
    final String path = arguments[0];
    final FileChannel file =
        FileChannel.open(Path.of(path), StandardOpenOption.READ, StandardOpenOption.WRITE);
    final int fuse = call("open", "/dev/fuse", O_RDWR);
    final String options = "fd=" + fuse + ",rootmode=100000,user_id=0,group_id=0";
    if (fuse >= 0 && call("mount", "bad-sector", path, "fuse", 0L, options) == 0) {
      final Thread thread = new Thread(() -> serve(fuse, file, Long.parseLong(arguments[1])));
      thread.setDaemon(true);
      thread.start();
      System.out.println(MOUNTED);
      System.in.readAllBytes();
      call("umount2", path, MNT_DETACH);
    }
  }

  private static void serve(final int fuse, final FileChannel file, final long bad) {
    final ByteBuffer in = ByteBuffer.allocateDirect(MAX_LENGTH).order(ByteOrder.nativeOrder());
    final ByteBuffer out = ByteBuffer.allocateDirect(MAX_LENGTH).order(ByteOrder.nativeOrder());
    while (call("read", fuse, in.clear(), (long) MAX_LENGTH) > 0) {
      if (!UNANSWERED.contains(in.getInt(4))) {
        int error;
        try {
          error = answer(in, out.clear().position(REPLY_HEADER), file, bad);
        } catch (final IOException e) {
          error = EIO;
        }
        final int length = error == 0 ? out.position() : REPLY_HEADER;
        out.clear().putInt(0, length).putInt(4, -error).putLong(8, in.getLong(8));
        call("write", fuse, out, (long) length);
      }
    }
  }

  /** Returns an error number, or 0. The layouts are those of linux/fuse.h. */
  private static int answer(
      final ByteBuffer in, final ByteBuffer out, final FileChannel file, final long bad)
      throws IOException {
    final long at = in.getLong(REQUEST_HEADER + 8);
    final int length = in.getInt(REQUEST_HEADER + 16);
    switch (in.getInt(4)) {
      case INIT -> out.putInt(7).putInt(22).putLong(0).putInt(0).putInt(PAGE_LENGTH);
      case GETATTR, SETATTR -> {
        out.putLong(0).putLong(0).putLong(1).putLong(file.size()).put(new byte[44]);
        out.putInt(0100600).putInt(1).put(new byte[20]);
      }
      case OPEN -> out.putLong(0).putLong(0);
      case READ -> {
        if (at <= bad && bad < at + length) {
          return EIO;
        }
        file.read(out.limit(REPLY_HEADER + length), at);
      }
      case WRITE -> out.putInt(file.write(in.slice(2 * REQUEST_HEADER, length), at)).putInt(0);
      default -> {
        return ENOSYS;
      }
    }
    return 0;
  }

  private static int call(final String function, final Object... arguments) {
    return Function.getFunction("c", function).invokeInt(arguments);
  }
}
