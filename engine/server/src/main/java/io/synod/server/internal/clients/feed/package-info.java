/**
 * The server's side of the event feed. A node stores the events that its state machine publishes in
 * a Chronicle Queue, sends them live over Aeron, and serves missed events over HTTP. {@link
 * io.synod.server.internal.clients.feed.EventFeed} is the entry point.
 */
package io.synod.server.internal.clients.feed;
