/**
 * The Multi-Paxos core, with no threads, clocks, files or sockets. Start reading at {@link
 * io.synod.paxos.Replica}.
 *
 * <p>Inputs are method calls, and time and randomness are arguments. Outputs are calls to {@link
 * io.synod.paxos.PeerSender}, {@link io.synod.paxos.VoteStore} and {@link
 * io.synod.paxos.ReplicaListener}. The same code therefore runs in production and in the simulator.
 *
 * <p>The comments cite Lamport's "Paxos Made Simple", Chandra, Griesemer and Redstone's "Paxos Made
 * Live", and Ongaro's thesis "Consensus: Bridging Theory and Practice". {@code
 * engine/docs/internals/protocol.md} describes the whole protocol.
 */
package io.synod.paxos;
