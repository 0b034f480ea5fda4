/** The commands that try and move a service of Aeron Cluster, from the files of one member. */
package io.synod.cli.migration;
