/**
 * The sockets of a node's clients, which the node's thread polls. The client protocol itself is in
 * {@code io.synod.server.internal.frontend}.
 */
package io.synod.server.internal.ingress;
