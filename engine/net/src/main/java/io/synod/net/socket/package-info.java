/** TCP connections with or without TLS, and name resolution. */
package io.synod.net.socket;
