/**
 * Mutation testing. Each mutant breaks one rule in a copy of the production code, and the simulator
 * must detect it.
 */
package io.synod.verification.mutation;
