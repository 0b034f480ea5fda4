/** Connects the client core to TCP, TLS, Aeron IPC and the name service. */
package io.synod.client.internal.net;
