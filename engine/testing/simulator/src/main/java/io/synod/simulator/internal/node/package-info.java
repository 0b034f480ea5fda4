/** Runs the production replica group on a simulated node, and connects it to the checkers. */
package io.synod.simulator.internal.node;
