package io.synod.aeron;

import io.aeron.cluster.service.ClientSession;
import io.aeron.cluster.service.Cluster;

/** Answers and schedules timers only while it leads, which it learns from its callback. */
public final class LeadingAuctionHouse extends AuctionHouse {
  private boolean isLeader;

  @Override
  public void onRoleChange(final Cluster.Role newRole) {
    isLeader = newRole == Cluster.Role.LEADER;
  }

  @Override
  protected void send(final ClientSession session, final String message) {
    if (isLeader) {
      super.send(session, message);
    }
  }

  @Override
  protected void schedule(final long id, final long deadline) {
    if (isLeader) {
      super.schedule(id, deadline);
    }
  }
}
