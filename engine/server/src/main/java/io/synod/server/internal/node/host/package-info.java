/** Runs a replica group in production: its thread, Aeron, files, start and shutdown. */
package io.synod.server.internal.node.host;
