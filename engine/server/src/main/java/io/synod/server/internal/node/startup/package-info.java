/**
 * What a node does before it opens its journal: discovery, bootstrap, joining, restoring data, and
 * the checks of its ports and memory.
 */
package io.synod.server.internal.node.startup;
