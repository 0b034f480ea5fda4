/** The archive of the chosen log and its snapshots, its object stores, and the archiver. */
package io.synod.archive;
