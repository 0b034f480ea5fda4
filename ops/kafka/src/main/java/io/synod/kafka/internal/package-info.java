/** The connector's task, settings and source offset. */
package io.synod.kafka.internal;
