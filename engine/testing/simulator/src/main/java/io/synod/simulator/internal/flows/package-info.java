/**
 * The five flows from basic Paxos to a steady collapsed leader, and the flows after faults. Real
 * replicas run them for {@code synod trace}.
 */
package io.synod.simulator.internal.flows;
