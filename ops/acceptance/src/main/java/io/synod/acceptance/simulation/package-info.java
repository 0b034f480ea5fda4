/** The {@code synod simulate} and {@code synod trace} commands. */
package io.synod.acceptance.simulation;
