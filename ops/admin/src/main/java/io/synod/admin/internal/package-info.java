/** The HTTP server of a node. The node finds it with {@link java.util.ServiceLoader}. */
package io.synod.admin.internal;
