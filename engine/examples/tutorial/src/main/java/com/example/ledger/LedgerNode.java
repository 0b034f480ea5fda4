package com.example.ledger;

import io.synod.server.NodeContext;
import io.synod.server.SynodNode;
import java.nio.file.Path;

/** Runs one node. Arguments: NODE_ID [bootstrap] */
public final class LedgerNode {
  public static void main(String[] args) {
    NodeContext context =
        NodeContext.load(Path.of("cluster", "node-" + args[0], "node.properties"))
            .bootstrap(args.length > 1 && args[1].equals("bootstrap"));
    try (SynodNode node = SynodNode.launch(context, new Ledger())) {
      Runtime.getRuntime().addShutdownHook(new Thread(node::close)); // transfers leadership
      node.terminationFuture().join(); // throws if the node fails
    }
  }
}
