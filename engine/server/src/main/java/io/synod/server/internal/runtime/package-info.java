/** Background threads and logging. This is the lowest of the server's layers. */
package io.synod.server.internal.runtime;
