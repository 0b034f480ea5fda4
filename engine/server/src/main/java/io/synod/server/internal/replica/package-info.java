/** The timeouts that the packages of the replica's layer share. */
package io.synod.server.internal.replica;
