package io.synod.paxos;

/**
 * The three Paxos roles (Lamport, "Paxos Made Simple", 2.1). A node may combine any of them, and a
 * server has all three.
 */
public enum Role {
  /** Proposes values and may lead. */
  PROPOSER,
  /** Promises and votes. Safety depends on the acceptors' stable storage. */
  ACCEPTOR,
  /** Learns the chosen values and applies them to the state machine. */
  LEARNER
}
