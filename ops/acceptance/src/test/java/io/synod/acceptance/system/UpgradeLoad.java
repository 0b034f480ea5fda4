package io.synod.acceptance.system;

import static io.synod.test.Await.polling;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.synod.acceptance.conformance.Adapter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicLong;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A client and a feed subscriber for each adapter of the given releases. The clients send unique
 * numbers to the application {@code CommandList}, all at the same time and each in a single
 * session. A failed command, the end of a session and a lost event all fail the load.
 */
final class UpgradeLoad implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofMillis(50);
  private static final int WINDOW = 16;
  private static final AtomicLong LAST_COMMAND = new AtomicLong();

  private final AnsweredCommands answered;
  private final Runnable checkNodes;
  private final long firstEvent;
  private final List<Party> parties = new ArrayList<>();
  private final List<Client> clients = new ArrayList<>();
  private final List<Subscriber> subscribers = new ArrayList<>();
  private volatile boolean isSending = true;

  /**
   * Creates a load that continues after the commands that are already answered.
   *
   * @param checkNodes throws if a node has ended, and so ends a wait.
   */
  UpgradeLoad(final AnsweredCommands answered, final Runnable checkNodes) {
    this.answered = answered;
    this.checkNodes = checkNodes;
    firstEvent = answered.length() + 1;
  }

  /** Starts the adapters of a release on the directories that {@code synod init} has written. */
  void start(final Release release, final Path cluster, final Path logs) {
    for (final List<String> command : release.adapters()) {
      final String name = release + "-" + Path.of(command.get(0)).getFileName();
      final Client client = new Client(name + "-client", command, logs);
      clients.add(client);
      start(client, "connect " + cluster.resolve("client-app"));
      // An operator may read the feed without a grant.
      final Subscriber subscriber = new Subscriber(name + "-subscriber", command, logs);
      subscribers.add(subscriber);
      start(subscriber, "subscribe " + cluster.resolve("operator") + " " + firstEvent);
    }
  }

  private void start(final Party party, final String line) {
    parties.add(party);
    party.adapter.send(line);
    new Thread(party.task, party.name).start();
  }

  /** Waits until each client has replies to new commands, and each subscriber has their events. */
  void awaitProgress() {
    final long target = LAST_COMMAND.get() + (long) WINDOW * clients.size();
    for (final Client client : clients) {
      await(client.name + " gets a reply", () -> client.lastAnswered > target);
    }
    awaitEvents();
  }

  /** Sends no more commands, awaits the replies, and checks the events of each subscriber. */
  void finish(final List<Long> earlierCommands) {
    isSending = false;
    for (final Client client : clients) {
      await(client.name + " gets its last reply", () -> client.isDrained);
    }
    awaitEvents();
    for (final Subscriber subscriber : subscribers) {
      final List<Long> commands = new ArrayList<>(earlierCommands);
      commands.addAll(subscriber.events);
      answered.assertExactlyOnceIn(subscriber.name, commands);
    }
  }

  @Override
  public void close() {
    parties.forEach(party -> party.adapter.close());
  }

  private void awaitEvents() {
    final long last = answered.length();
    for (final Subscriber subscriber : subscribers) {
      await(subscriber.name + " gets event " + last, () -> subscriber.nextEvent() > last);
    }
  }

  private void await(final String what, final Callable<Boolean> condition) {
    polling(INTERVAL.toMillis())
        .alias(what)
        .until(
            () -> {
              checkNodes.run();
              for (final Party party : parties) {
                party.check();
              }
              return condition.call();
            });
  }

  /** An adapter, and the thread that drives it until it fails or is closed. */
  private abstract static class Party {
    final String name;
    final Adapter adapter;
    final FutureTask<Void> task = new FutureTask<>(this::drive);

    Party(final String name, final List<String> command, final Path logs) {
      this.name = name;
      adapter = new Adapter(command, logs.resolve(name + ".log"));
    }

    /** Returns false if the adapter must not print this line. */
    abstract boolean onOutput(String[] words);

    void onSilence() {}

    final void check() throws InterruptedException {
      try {
        if (task.isDone()) {
          task.get();
        }
      } catch (final ExecutionException e) {
        throw new AssertionError(name + ": " + e.getCause().getMessage(), e.getCause());
      }
    }

    private Void drive() throws InterruptedException {
      long dueNs = System.nanoTime();
      while (true) {
        final String line = adapter.poll(Duration.ofNanos(dueNs - System.nanoTime()));
        assertFalse(adapter.hasEnded(), "its adapter has exited");
        if (line == null) {
          dueNs = System.nanoTime() + INTERVAL.toNanos();
          onSilence();
        } else {
          assertTrue(onOutput(line.split(" ")), () -> "its adapter printed: " + line);
        }
      }
    }
  }

  private final class Client extends Party {
    private final Deque<Long> unanswered = new ArrayDeque<>();
    private long lastIndex = -1;
    private volatile long lastAnswered;
    private volatile boolean isDrained;

    Client(final String name, final List<String> command, final Path logs) {
      super(name, command, logs);
    }

    @Override
    void onSilence() {
      if (!isSending) {
        isDrained = unanswered.isEmpty();
      } else if (unanswered.size() < WINDOW) {
        final long command = LAST_COMMAND.incrementAndGet();
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[Long.BYTES]);
        bytes.putLong(0, command);
        unanswered.add(command);
        adapter.send("command " + command + " 0 " + Adapter.hex(bytes.byteArray()));
      }
    }

    @Override
    boolean onOutput(final String[] words) {
      if (!words[0].equals("reply")) {
        return words[0].equals("connected");
      }
      final DirectBuffer reply = new UnsafeBuffer(Adapter.bytes(words[3]));
      final long command = reply.getLong(0);
      final long index = reply.getLong(Long.BYTES);
      assertEquals(unanswered.poll(), command, "a reply is repeated or out of order");
      assertEquals(Long.parseLong(words[1]), command, "a reply belongs to another command");
      assertTrue(index > lastIndex, "the commands were applied out of order");
      lastIndex = index;
      answered.add(command, index, reply.getLong(2 * Long.BYTES));
      lastAnswered = command;
      return true;
    }
  }

  private final class Subscriber extends Party {
    private final List<Long> events = Collections.synchronizedList(new ArrayList<>());

    Subscriber(final String name, final List<String> command, final Path logs) {
      super(name, command, logs);
    }

    long nextEvent() {
      return firstEvent + events.size();
    }

    @Override
    boolean onOutput(final String[] words) {
      if (!words[0].equals("event")) {
        return false;
      }
      assertEquals(nextEvent(), Long.parseLong(words[1]), "an event is repeated or skipped");
      events.add(new UnsafeBuffer(Adapter.bytes(words[3])).getLong(0));
      return true;
    }
  }
}
