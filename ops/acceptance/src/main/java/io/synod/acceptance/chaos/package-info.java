/**
 * Fault campaigns against real processes ({@code synod chaos}); see
 * engine/docs/internals/fault-campaign.md.
 *
 * <p>A campaign is a sequence of rounds. Each round runs in a process with its own network, mount
 * and PID namespaces, so the kernel removes all its processes, links and mounts when it exits.
 */
package io.synod.acceptance.chaos;
