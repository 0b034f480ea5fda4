/**
 * Distributes the exchange's ITCH 5.0 messages over MoldUDP64, and snapshots as GLIMPSE 5.0. Each
 * message is one event of the cluster's feed, which also states its sequence number. The servers
 * therefore keep no state of their own, and any of them can replace another.
 */
package io.synod.examples.exchange.itch;
