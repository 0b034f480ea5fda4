/** Applications that run the production client, and the network between them and the nodes. */
package io.synod.simulator.internal.client;
