/** Runs the client core for the blocking and the asynchronous API. */
package io.synod.client.internal;
