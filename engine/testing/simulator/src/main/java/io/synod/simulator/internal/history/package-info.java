/**
 * Client histories and two linearizability checkers. {@link
 * io.synod.simulator.internal.history.LogOrderCheck} verifies that the log is a valid order of the
 * operations. {@link io.synod.simulator.internal.history.LinearizabilitySearch} searches for any
 * valid order and never sees the log.
 */
package io.synod.simulator.internal.history;
