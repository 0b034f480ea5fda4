package io.synod.client.internal.core;

/**
 * A node's response when it admits a client.
 *
 * @param sessionId the client's session, or 0 if it is read-only.
 * @param ballot the ballot in which the node leads, or 0.
 * @param appliedThrough the session's last applied command, or 0.
 * @param confirmedThrough the cluster has discarded the replies up to this command.
 * @param pushedThrough the number of the session's last pushed message before this admission.
 * @param maxCommandLength the cluster's limit, in bytes.
 * @param window the maximum number of in-flight commands.
 */
public record ConnectResponse(
    long sessionId,
    long ballot,
    long appliedThrough,
    long confirmedThrough,
    long pushedThrough,
    int maxCommandLength,
    int window) {}
