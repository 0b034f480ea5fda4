package io.synod.client;

import org.agrona.DirectBuffer;

/**
 * The result of a query.
 *
 * @param buffer holds the result from index 0 to its capacity. The caller may keep it.
 * @param instance the last log instance that the result reflects.
 */
public record QueryResult(DirectBuffer buffer, long instance) {}
