/**
 * The replicated state machine layer, which gives log values their meaning. The leader batches
 * commands ({@link io.synod.server.internal.statemachine.CommandProposer}), and every node applies
 * them exactly once ({@link io.synod.server.internal.statemachine.CommandApplier}). The package
 * also holds sessions, timers, cluster time and queries. It depends on the Paxos core, the
 * application API and the codecs.
 */
package io.synod.server.internal.statemachine;
