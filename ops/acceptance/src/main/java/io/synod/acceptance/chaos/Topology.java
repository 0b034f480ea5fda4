package io.synod.acceptance.chaos;

import static io.synod.api.Durability.DURABLE;
import static io.synod.api.Durability.REPLICATED;

import io.synod.api.Durability;
import io.synod.cli.Choice;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A cluster configuration under test. Node ids start at 1: first the servers, then the witnesses,
 * then the observers.
 */
enum Topology {
  THREE(3, 0, 0, 2, 2, DURABLE, false),
  FIVE(5, 0, 0, 3, 3, REPLICATED, false),
  REPLICATED_THREE(3, 0, 0, 2, 2, REPLICATED, false),
  WITNESS(2, 1, 0, 2, 2, REPLICATED, false),
  OBSERVER(3, 0, 1, 2, 2, DURABLE, false),
  FLEXIBLE(5, 0, 0, 4, 2, REPLICATED, false),
  TLS(3, 0, 0, 2, 2, DURABLE, true),
  MIXED(3, 2, 1, 3, 3, DURABLE, true);

  final int servers;
  final int witnesses;
  final int observers;
  final int phase1;
  final int phase2;
  final Durability durability;
  final boolean hasTls;

  Topology(
      final int servers,
      final int witnesses,
      final int observers,
      final int phase1,
      final int phase2,
      final Durability durability,
      final boolean hasTls) {
    this.servers = servers;
    this.witnesses = witnesses;
    this.observers = observers;
    this.phase1 = phase1;
    this.phase2 = phase2;
    this.durability = durability;
    this.hasTls = hasTls;
  }

  List<Integer> nodes() {
    return IntStream.rangeClosed(1, acceptors() + observers).boxed().toList();
  }

  int acceptors() {
    return servers + witnesses;
  }

  /** The number of acceptors needed both to elect a leader and to commit. */
  int quorum() {
    return Math.max(phase1, phase2);
  }

  /** The number of nodes that may fail, whichever they are, without stopping the cluster. */
  int tolerance() {
    return Math.min(acceptors() - quorum(), servers - 1);
  }

  boolean isServer(final int id) {
    return id <= servers;
  }

  boolean isAcceptor(final int id) {
    return id <= acceptors();
  }

  boolean isLearner(final int id) {
    return isServer(id) || !isAcceptor(id);
  }

  /** The suffix of a node's entry in the {@code members} setting. */
  String roleSuffix(final int id) {
    if (isServer(id)) {
      return "";
    }
    return isAcceptor(id) ? "/witness" : "/observer";
  }

  String describe() {
    return (servers + " servers")
        + (witnesses == 0 ? "" : witnesses == 1 ? ", 1 witness" : ", " + witnesses + " witnesses")
        + (observers == 0 ? "" : ", " + observers + " observer")
        + (phase1 == phase2 ? "" : ", quorums " + phase1 + " and " + phase2)
        + (", " + Choice.word(durability))
        + (hasTls ? ", TLS" : "");
  }

  @Override
  public String toString() {
    return Choice.word(this);
  }
}
