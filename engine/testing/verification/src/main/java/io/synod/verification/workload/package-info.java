/** The state machines, commands and models with which Synod verifies itself. */
package io.synod.verification.workload;
