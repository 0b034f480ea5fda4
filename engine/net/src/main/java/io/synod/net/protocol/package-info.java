/**
 * Endpoints, the greeting and framing, as shared by clients and nodes. This package is
 * deterministic: it uses no clock, threads or sockets.
 */
package io.synod.net.protocol;
