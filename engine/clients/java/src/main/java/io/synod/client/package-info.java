/**
 * The client API. {@link io.synod.client.SynodClient} and {@link io.synod.client.AsyncClient} send
 * commands and queries to a cluster, and {@link io.synod.client.FeedSubscriber} follows its events.
 * All three are configured by a {@link io.synod.client.ClientContext}.
 */
package io.synod.client;
