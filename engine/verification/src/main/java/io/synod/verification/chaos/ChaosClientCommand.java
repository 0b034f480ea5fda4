package io.synod.verification.chaos;

import io.synod.api.ReadConsistency;
import io.synod.cli.internal.IdentityOption;
import io.synod.client.ClientContext;
import io.synod.client.SynodClient;
import io.synod.verification.chaos.ClientLog.Event;
import io.synod.verification.chaos.ClientLog.Kind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * A client that sends key-value commands and linearizable reads at a fixed rate until it is killed.
 * Its history file is also its durable state: after a restart, it resumes its session by token and
 * resends the commands that have no reply.
 */
@Command(name = "chaos-client", hidden = true)
public final class ChaosClientCommand implements Callable<Integer> {
  private static final int KEYS = 16;

  /** Bounds the concurrency on each key, which the search for a linearization is exponential in. */
  private static final int MAX_IN_FLIGHT = 16;

  private static final long IDLE_NS = TimeUnit.MILLISECONDS.toNanos(1);

  @Option(names = "--id", required = true)
  private int id;

  @Option(names = "--seed", required = true)
  private long seed;

  @Option(names = "--rate", required = true)
  private int rate;

  @Option(names = "--history", required = true)
  private Path historyFile;

  @Mixin private IdentityOption identity;

  @Option(names = "--read-only")
  private boolean isReadOnly;

  @Option(names = "--idle-clients")
  private int idleClients;

  @Parameters(arity = "1..*")
  private String[] endpoints;

  private final NavigableMap<Long, String> unacknowledged = new TreeMap<>();
  private final Map<Long, Long> queryNumbers = new HashMap<>();
  private final Map<Integer, String> lastWritten = new HashMap<>();
  private LineFile.Writer history;
  private String token;
  private long lastCommand;
  private long lastOffered;
  private long lastQuery;
  private long probes;

  @Override
  public Integer call() throws IOException {
    history = new LineFile.Writer(historyFile);
    new LineFile.Reader(historyFile).poll().forEach(line -> update(Event.parse(line)));
    lastOffered = lastCommand - unacknowledged.size();
    final SplittableRandom random = new SplittableRandom(31 * (31 * seed + id) + lastCommand);
    final long intervalNs = TimeUnit.SECONDS.toNanos(1) / rate;
    long dueNs = System.nanoTime();
    try (IdleClients idle = new IdleClients(idleClients, this::baseContext);
        SynodClient client = SynodClient.connect(context())) {
      while (!Thread.currentThread().isInterrupted()) {
        if (client.isConnected() && System.nanoTime() - dueNs >= 0) {
          dueNs = Math.max(dueNs, System.nanoTime() - MAX_IN_FLIGHT * intervalNs) + intervalNs;
          generate(client, random);
        }
        offerCommands(client);
        idle.poll();
        if (client.poll() == 0) {
          LockSupport.parkNanos(IDLE_NS);
        }
        while (probes < client.tailLossProbes()) {
          record(Kind.PROBE, ++probes, 0, "-");
        }
      }
    }
    return 0;
  }

  private ClientContext baseContext() {
    return identity.secure(
        new ClientContext().clusterId(Testbed.CLUSTER_ID).ingressEndpoints(endpoints), null);
  }

  private ClientContext context() {
    final ClientContext context =
        baseContext()
            .readOnly(isReadOnly)
            .maxInFlightCommands(MAX_IN_FLIGHT)
            .replyListener(this::onReply)
            .queryListener(this::onAnswer);
    return token == null ? context : context.resume(token).resumeFrom(lastOffered + 1);
  }

  private void generate(final SynodClient client, final SplittableRandom random) {
    final int key = random.nextInt(KEYS);
    if (isReadOnly || random.nextInt(4) == 0) {
      query(client, "get k" + key);
    } else if (token == null) {
      record(Kind.SESSION, 0, 0, client.sessionToken());
    } else if (unacknowledged.size() < MAX_IN_FLIGHT) {
      record(Kind.COMMAND, lastCommand + 1, 0, command(key, random));
    }
  }

  /** Every value is written only once, so a read identifies the write that it saw. */
  private String command(final int key, final SplittableRandom random) {
    final String value = id + "." + (lastCommand + 1);
    final String previous = lastWritten.getOrDefault(key, "nil");
    lastWritten.put(key, value);
    return switch (random.nextInt(8)) {
      case 0 -> "delete k" + key;
      case 1, 2, 3 -> "cas k" + key + " " + previous + " " + value;
      default -> "put k" + key + " " + value;
    };
  }

  /** The query is not sent before the next poll, so it can be recorded after it is accepted. */
  private void query(final SynodClient client, final String text) {
    final byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
    final long number =
        client.offerQuery(new UnsafeBuffer(bytes), 0, bytes.length, ReadConsistency.LINEARIZABLE);
    if (number >= 0) {
      record(Kind.QUERY, lastQuery + 1, 0, text);
      queryNumbers.put(number, lastQuery);
    }
  }

  private void offerCommands(final SynodClient client) {
    while (lastOffered < lastCommand && client.isConnected()) {
      final long sequence = lastOffered + 1;
      final byte[] bytes = new Payload(id, unacknowledged.get(sequence)).encode(sequence);
      if (client.offer(new UnsafeBuffer(bytes), 0, bytes.length) < 0) {
        return;
      }
      lastOffered = sequence;
    }
  }

  private void onReply(
      final long sequence,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    if (unacknowledged.isEmpty() || sequence != unacknowledged.firstKey()) {
      throw new IllegalStateException("reply " + sequence + " is out of order or repeated");
    }
    record(Kind.REPLY, sequence, instance, buffer.getStringWithoutLengthAscii(offset, length));
  }

  private void onAnswer(
      final long number,
      final long instance,
      final DirectBuffer buffer,
      final int offset,
      final int length) {
    final String answer = buffer.getStringWithoutLengthAscii(offset, length);
    record(Kind.ANSWER, queryNumbers.remove(number), instance, answer);
  }

  private void record(final Kind kind, final long number, final long instance, final String text) {
    final Event event = new Event(System.nanoTime(), id, kind, number, instance, text);
    history.append(event.format());
    update(event);
  }

  private void update(final Event event) {
    switch (event.kind()) {
      case SESSION -> token = event.text();
      case COMMAND -> {
        lastCommand = event.number();
        unacknowledged.put(event.number(), event.text());
      }
      case REPLY -> unacknowledged.remove(event.number());
      case QUERY -> lastQuery = event.number();
      case ANSWER, PROBE -> {}
    }
  }
}
