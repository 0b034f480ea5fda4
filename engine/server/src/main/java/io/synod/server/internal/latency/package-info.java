/**
 * Latency tracing: the stages of commits, the events that delay them, and their Flight Recorder
 * events.
 */
package io.synod.server.internal.latency;
