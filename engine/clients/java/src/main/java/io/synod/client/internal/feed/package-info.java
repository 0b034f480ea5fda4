/** Orders the events of the feed, and fetches the missing ones over HTTP. */
package io.synod.client.internal.feed;
