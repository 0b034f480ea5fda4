/** Emulates distance and packet loss on the loopback interface of a private network namespace. */
package io.synod.bench.network;
