package io.synod.node;

import io.aeron.Aeron;
import io.aeron.CommonContext;
import io.aeron.ExclusivePublication;
import io.synod.client.ClientStreams;
import io.synod.client.Outlet;
import io.synod.client.SharedMemory;
import io.synod.client.SignedOutlet;
import io.synod.wire.MessageSigner;

/** Answers clients by Aeron publications. */
final class AeronOutlets implements Outlets {
  private final Aeron aeron;
  private final String channelSettings;
  private final MessageSigner signer;

  AeronOutlets(final NodeContext context, final Aeron aeron) {
    this.aeron = aeron;
    channelSettings = EgressPublisher.channelSettings(context);
    signer =
        context.keys() == null
            ? null
            : MessageSigner.withRandomEpoch(context.keys(), context.clusterId());
  }

  @Override
  public long open(final String endpoint) {
    final int local = SharedMemory.egress(endpoint);
    return local == 0
        ? aeron.asyncAddExclusivePublication(
            CommonContext.UDP_CHANNEL + "?endpoint=" + endpoint + "|" + channelSettings,
            ClientStreams.EGRESS)
        : aeron.asyncAddExclusivePublication(
            CommonContext.IPC_CHANNEL + "?" + channelSettings, local);
  }

  @Override
  public Outlet find(final long registrationId) {
    final ExclusivePublication publication = aeron.getExclusivePublication(registrationId);
    return publication == null ? null : SignedOutlet.of(publication, signer, ClientStreams.EGRESS);
  }

  @Override
  public void cancel(final long registrationId) {
    aeron.asyncRemovePublication(registrationId);
  }
}
