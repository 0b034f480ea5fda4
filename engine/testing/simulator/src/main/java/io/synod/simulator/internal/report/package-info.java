/** Explains a failed run with a sequence diagram, and shrinks it. */
package io.synod.simulator.internal.report;
