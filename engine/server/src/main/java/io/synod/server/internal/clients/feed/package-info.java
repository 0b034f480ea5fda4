/**
 * The server's side of the event feed. A node stores the events that its state machine publishes in
 * a Chronicle Queue, and serves live and missed events to subscribers over TCP. {@link
 * io.synod.server.internal.clients.feed.EventFeed} is the entry point.
 */
package io.synod.server.internal.clients.feed;
