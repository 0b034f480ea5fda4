/** Connects the client core to TCP, TLS and the name service. */
package io.synod.client.internal.net;
