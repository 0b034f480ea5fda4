package io.synod.examples.quickstart;

import io.synod.api.*;
import io.synod.client.AsyncClient;
import io.synod.client.ClientContext;
import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A replicated counter: three nodes and a client in one process. */
public final class CounterExample {
  static final class Counter implements StateMachine {
    private final UnsafeBuffer reply = new UnsafeBuffer(new byte[8]);
    private long count;

    @Override
    public void onCommand(CommandContext context, DirectBuffer command, int offset, int length) {
      reply.putLong(0, ++count);
      context.reply(reply, 0, 8);
    }

    @Override
    public void saveSnapshot(SnapshotOutput output) {
      output.writeLong(count);
    }

    @Override
    public void loadSnapshot(SnapshotInput input) {
      count = input.readLong();
    }
  }

  /** Counts to five. The argument is the directory for the nodes' data. */
  public static void main(String[] args) {
    String members = "1=127.0.0.1:22000,2=127.0.0.1:22010,3=127.0.0.1:22020";
    List<SynodNode> nodes = new ArrayList<>();
    for (int id = 1; id <= 3; id++) {
      NodeContext node = new NodeContext().clusterId(7).nodeId(id).members(members);
      node.dataDirectory(Path.of(args[0], "node-" + id)).bootstrap(true);
      nodes.add(SynodNode.launch(node, new Counter()));
    }

    ClientContext cluster = new ClientContext().clusterId(7);
    cluster.ingressEndpoints("127.0.0.1:22000", "127.0.0.1:22010", "127.0.0.1:22020");
    try (AsyncClient client = AsyncClient.launch(cluster)) {
      DirectBuffer increment = new UnsafeBuffer(new byte[0]);
      for (int i = 0; i < 5; i++) {
        DirectBuffer reply = client.call(increment, 0, 0, Duration.ofMinutes(1));
        System.out.println("counter = " + reply.getLong(0));
      }
    } finally {
      nodes.forEach(SynodNode::close);
    }
  }
}
