/** The requests and answers that members exchange over TCP, outside replication. */
package io.synod.server.internal.peers.control;
