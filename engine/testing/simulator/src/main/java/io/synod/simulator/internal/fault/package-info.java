/**
 * Random faults, scripted faults, the simulated operator, and the experiments that check liveness
 * after the faults have stopped.
 */
package io.synod.simulator.internal.fault;
