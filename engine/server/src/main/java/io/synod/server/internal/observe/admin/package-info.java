/** The HTTP admin API and its authentication. */
package io.synod.server.internal.observe.admin;
