/** The node's interface to the admin API, which the module synod-admin serves. */
package io.synod.server.internal.node.admin;
