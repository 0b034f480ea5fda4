/** The commands that print, verify and replay a node's journal. */
package io.synod.cli.journal;
