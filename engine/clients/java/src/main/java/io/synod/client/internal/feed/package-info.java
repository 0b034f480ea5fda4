/** Orders the events of the feed, and fetches the missing ones from the nodes. */
package io.synod.client.internal.feed;
