package io.synod.examples.quickstart;

import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import java.nio.file.Path;

/** Runs one node. The arguments are a settings file and any NAME=VALUE overrides. */
public final class NodeExample {
  public static void main(String[] args) {
    NodeContext context = NodeContext.load(Path.of(args[0]));
    for (int i = 1; i < args.length; i++) {
      String[] setting = args[i].split("=", 2);
      context.set(setting[0], setting[1]);
    }
    try (SynodNode node = SynodNode.launch(context, new AuctionMachine())) {
      Runtime.getRuntime().addShutdownHook(new Thread(node::close)); // transfers leadership
      node.terminationFuture().join(); // throws if the node fails
    }
  }
}
