/** Background threads and logging. This package depends on no other package of Synod. */
package io.synod.server.internal.node.runtime;
