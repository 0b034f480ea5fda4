/** Serves the files of the web console. */
package io.synod.admin.internal.console;
