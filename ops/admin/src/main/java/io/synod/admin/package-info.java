/** The integration of an embedded node with an application's own Prometheus registry. */
package io.synod.admin;
