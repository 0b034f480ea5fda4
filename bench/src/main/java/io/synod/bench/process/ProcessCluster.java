package io.synod.bench.process;

import io.synod.cli.ChildProcess;
import io.synod.cli.UserException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.agrona.CloseHelper;

/**
 * Starts, stops and watches the processes of a cluster, each of which has an id. A subclass decides
 * what a process runs, and where. Not thread-safe.
 */
public abstract class ProcessCluster implements AutoCloseable {
  private static final long EXIT_TIMEOUT_S = 60;

  private final Map<Integer, ChildProcess> processes = new TreeMap<>();

  /** The processes that have been started and have not been told to end. */
  private final Set<Integer> running = new HashSet<>();

  private final Set<Integer> leaving = new HashSet<>();

  /** Creates a cluster without processes. */
  protected ProcessCluster() {}

  /** Creates the process with an id, and appends the arguments to its {@code synod} command. */
  protected abstract ChildProcess launch(int id, List<String> arguments);

  /** Starts or restarts a process, and does not wait for it. */
  public final void start(final int id, final String... arguments) {
    processes.put(id, launch(id, List.of(arguments)));
    running.add(id);
  }

  /** Sends SIGTERM and waits for the exit. It does nothing if the process is not running. */
  public final void stop(final int id) {
    running.remove(id);
    CloseHelper.close(processes.get(id));
  }

  /** Sends SIGTERM and does not wait. */
  public final void terminate(final int id) {
    running.remove(id);
    processes.get(id).terminate();
  }

  /** Sends SIGKILL and waits for the exit. It does nothing if the process is not running. */
  public final void kill(final int id) {
    if (processes.containsKey(id)) {
      running.remove(id);
      processes.get(id).kill();
    }
  }

  /** Sends a signal such as STOP or CONT, and does not wait for its effect. */
  public final void signal(final String name, final List<Integer> ids) throws InterruptedException {
    Shell.run("kill -s " + name + " \"$@\"", ids.stream().map(this::pid).toArray());
  }

  /** Waits for a process to exit, and throws a {@link UserException} after a minute. */
  public final void awaitExit(final int id) throws InterruptedException {
    processes.get(id).awaitEnd(EXIT_TIMEOUT_S);
  }

  /** From now on the process may exit with any code, until it is started again. */
  public final void expectExit(final int id) {
    running.remove(id);
  }

  /** From now on the process may exit with code 0, as a node does after its removal. */
  public final void allowExit(final int id) {
    leaving.add(id);
  }

  /** Returns true if the process has exited with code 0. */
  public final boolean hasSucceeded(final int id) {
    return processes.get(id).hasSucceeded();
  }

  public final long pid(final int id) {
    return processes.get(id).pid();
  }

  /** Returns the process ids of all processes, in the order of their ids in this cluster. */
  public final List<Long> pids() {
    return processes.values().stream().map(ChildProcess::pid).toList();
  }

  /** Throws a {@link UserException} with the end of its log if a process has exited by itself. */
  public final void checkAlive() {
    for (final int id : running) {
      try {
        processes.get(id).checkAlive();
      } catch (final UserException e) {
        if (!leaving.contains(id) || !hasSucceeded(id)) {
          throw e;
        }
      }
    }
  }

  /** Returns the ids of the processes that SIGKILL has ended and that have not restarted. */
  public final List<Integer> killedNodes() {
    return processes.keySet().stream().filter(id -> processes.get(id).wasKilled()).toList();
  }

  @Override
  public void close() {
    // Signal all processes first, so that they shut down in parallel.
    processes.values().forEach(ChildProcess::terminate);
    CloseHelper.closeAll(processes.values());
  }
}
