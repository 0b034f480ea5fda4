/**
 * Runs a state machine in simulated clusters with injected faults. Start with {@link
 * io.synod.simulator.Simulation}.
 */
package io.synod.simulator;
