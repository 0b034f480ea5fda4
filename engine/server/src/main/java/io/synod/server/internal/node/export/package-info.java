/** The service that streams the chosen log and snapshots to an archiver, and its client. */
package io.synod.server.internal.node.export;
