/** The declarations of all metrics, their registry, and the file that they are published in. */
package io.synod.server.internal.runtime.metrics;
