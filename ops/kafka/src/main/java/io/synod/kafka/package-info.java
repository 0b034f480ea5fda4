/** A Kafka Connect source connector for the event feed. */
package io.synod.kafka;
