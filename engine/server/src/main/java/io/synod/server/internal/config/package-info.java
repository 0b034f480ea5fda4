/**
 * The table of node settings ({@code NodeSettings}) and their validated form ({@code NodeConfig}).
 * Components read {@code NodeConfig} directly or derive a record from it.
 */
package io.synod.server.internal.config;
