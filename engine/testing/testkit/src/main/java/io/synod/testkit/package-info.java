/**
 * Tests a state machine: {@link StateMachineHarness} drives it without a cluster, and {@link
 * LocalCluster} runs it on real nodes in one JVM.
 */
package io.synod.testkit;
