/**
 * Endpoints, the greeting and framing, as shared by clients and nodes. This package is
 * deterministic: it uses no clock, threads, sockets or Aeron.
 */
package io.synod.client.internal.protocol;
