/**
 * The safety checkers. They observe disks, messages and applied values, and use their own parsers
 * and models, so that a bug in the production code cannot hide itself.
 */
package io.synod.simulator.internal.check;
