/** Assembles a simulated cluster from a plan, and takes it through the phases of a run. */
package io.synod.simulator.internal.run;
