/** The {@code synod doctor} command, which checks a host for steady low latency. */
package io.synod.cli.doctor;
