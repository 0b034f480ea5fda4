/** Prints an application's messages with its formatter or by its SBE schemas. */
package io.synod.cli.message;
