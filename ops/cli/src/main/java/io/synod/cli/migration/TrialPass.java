package io.synod.cli.migration;

import com.google.gson.Gson;
import io.synod.aeron.internal.CallListener;
import io.synod.aeron.internal.MemberRecording;
import io.synod.aeron.internal.MissingDirectory;
import io.synod.aeron.internal.RecordedEvent;
import io.synod.aeron.internal.RequestList;
import io.synod.api.Application;
import io.synod.cli.MessageText;
import io.synod.server.internal.runtime.ComparedJvm;
import io.synod.server.internal.storage.snapshot.SnapshotException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.AgentTerminationException;

/**
 * The work of one child process of a trial: it starts the service once and replays a part of the
 * log.
 */
final class TrialPass implements CallListener {
  /** The files through which the processes communicate, in the trial's directory. */
  static final String ORDER = "order.json";

  static final String FINDINGS = "findings.json";
  static final String PROGRESS = "progress";

  private static final String ANSWERS = "answers";
  private static final int FRAME_OVERHEAD = 32;

  /**
   * What a process has to do.
   *
   * @param restarts the positions at which it tries to save. It ends after the first that succeeds.
   * @param end the position at which it ends otherwise.
   * @param countsAsFollower whether it only counts the requests of a follower, and compares
   *     nothing.
   */
  record Order(
      int number, String snapshot, List<Long> restarts, long end, boolean countsAsFollower) {}

  private final Path directory;
  private final Order order;
  private final Findings findings = new Findings();
  private final List<CallOutput> outputs = new ArrayList<>();
  private RecordedReplay recorded;
  private AnswerFile answers;
  private IOException fileFailure;
  private RecordedEvent event;
  private long burstLength;
  private long callStartNs;

  TrialPass(final Path directory) throws IOException {
    this.directory = directory;
    order = new Gson().fromJson(Files.readString(directory.resolve(ORDER)), Order.class);
    ComparedJvm.varyIdentityHashes(order.number());
  }

  void run(final MemberRecording member, final Application application, final boolean leads)
      throws IOException {
    try (AnswerFile file = new AnswerFile(directory.resolve(ANSWERS));
        RandomAccessFile progress =
            new RandomAccessFile(directory.resolve(PROGRESS).toFile(), "rw")) {
      answers = file;
      final ByteBuffer position =
          progress.getChannel().map(FileChannel.MapMode.READ_WRITE, 0, Long.BYTES);
      start(member, application, leads);
      recorded.afterValue((instance, buffer, offset, length) -> afterValue(position));
      replay();
    } catch (final RuntimeException | LinkageError e) {
      if (fileFailure != null) {
        throw fileFailure;
      }
      if (findings.difference == null) {
        findings.stop = e.getMessage() == null ? e.toString() : e.getMessage();
      }
    }
    Files.writeString(directory.resolve(FINDINGS), findings.toJson());
  }

  @Override
  public void onCall(final RecordedEvent next, final long position) {
    event = next;
    findings.position = position;
    if (next.id() >= 0) {
      findings.commandLength.record(next.payload().capacity(), position);
    }
    outputs.clear();
    burstLength = 0;
    callStartNs = System.nanoTime();
  }

  @Override
  public void onMessage(
      final long sessionId, final DirectBuffer buffer, final int offset, final int length) {
    outputs.add(CallOutput.of(CallOutput.Kind.MESSAGE, sessionId, buffer, offset, length));
    findings.messages++;
    findings.messageLength.record(length, findings.position);
    burstLength += FRAME_OVERHEAD + length;
  }

  @Override
  public void onUnsupported(final String problem) {
    findings.addUnsupported(problem);
  }

  @Override
  public void onReturn(final RequestList requests, final RuntimeException failure) {
    findings.recordDuration(event.type().callback(), callStartNs);
    findings.burstLength.record(burstLength, findings.position);
    findings.sessions.record(recorded.calls().sessionCount(), findings.position);
    for (long at = requests.head(); at < requests.tail(); at = requests.next(at)) {
      outputs.add(CallOutput.of(requests, at));
      findings.requests++;
    }
    if (failure != null) {
      outputs.add(CallOutput.of(CallOutput.Kind.FAILURE, 0, failure.getClass().getName()));
      onFailure(event.type().callback(), failure);
    }
    if (findings.difference == null && !order.countsAsFollower()) {
      compare();
    }
  }

  private void start(
      final MemberRecording member, final Application application, final boolean leads) {
    final long startNs = System.nanoTime();
    recorded = new RecordedReplay(member, Path.of(order.snapshot()), application, this);
    findings.position = recorded.calls().position();
    findings.recordDuration("onStart", startNs);
    if (leads && !order.countsAsFollower()) {
      callBesideLog("onRoleChange", recorded.calls()::lead);
    }
  }

  private void replay() throws IOException {
    for (final long restart : order.restarts()) {
      recorded.converter().convertThrough(restart);
      if (save()) {
        findings.savedFor = restart;
        return;
      }
    }
    recorded.converter().convertThrough(order.end());
  }

  /** After a failed snapshot, the service continues, as it does on a node. */
  private boolean save() throws IOException {
    final long startNs = System.nanoTime();
    try {
      findings.savedSnapshot =
          recorded.replay().save(directory.resolve("saved-" + order.number())).toString();
      findings.recordDuration("onTakeSnapshot", startNs);
      return true;
    } catch (final RuntimeException e) {
      if (e instanceof SnapshotException && e.getCause() instanceof IOException cause) {
        throw cause;
      }
      findings.saveFailure = e instanceof SnapshotException ? e.getMessage() : e.toString();
      return false;
    }
  }

  /**
   * The engine would take an exception during a callback for the service's, so the pass ends here.
   */
  private void afterValue(final ByteBuffer progress) {
    if (findings.difference != null || fileFailure != null) {
      throw new CancellationException();
    }
    progress.putLong(0, findings.position);
    callBesideLog(
        "doBackgroundWork", () -> recorded.calls().container().doBackgroundWork(System.nanoTime()));
  }

  private void callBesideLog(final String callback, final Runnable call) {
    final long startNs = System.nanoTime();
    try {
      call.run();
    } catch (final AgentTerminationException e) {
      throw e;
    } catch (final RuntimeException e) {
      onFailure(callback, e);
    }
    findings.recordDuration(callback, startNs);
  }

  private void onFailure(final String callback, final RuntimeException failure) {
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause.toString().contains("/" + MissingDirectory.MARKER)) {
        onUnsupported(cause.getMessage());
        break;
      }
    }
    if (findings.failures++ == 0) {
      findings.firstFailure =
          callback
              + " at position "
              + findings.position
              + ": "
              + MessageText.oneLine(failure.toString());
    }
  }

  private void compare() {
    outputs.sort(CallOutput.BY_RECIPIENT);
    try {
      final String difference = answers.accept(findings.position, outputs);
      if (difference != null) {
        findings.difference = describeCall() + "\n" + difference;
      }
    } catch (final IOException e) {
      fileFailure = e;
    }
  }

  private String describeCall() {
    final String call =
        event.type().callback() + " at position " + findings.position + " with id " + event.id();
    return event.payload().capacity() == 0
        ? call
        : call + " and " + CallOutput.show(event.payload(), 0);
  }
}
