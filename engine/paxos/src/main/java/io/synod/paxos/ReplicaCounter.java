package io.synod.paxos;

/**
 * The events that a replica counts in its {@link ReplicaCounts}. A node publishes each as the
 * metric of the same name.
 */
public enum ReplicaCounter {
  /** Pre-votes that this node started. */
  PRE_VOTES,
  /** Times this node began phase 1. */
  ELECTIONS,
  /** Times this node became leader. */
  ELECTIONS_WON,
  /** Times this node stepped down as leader. */
  STEP_DOWNS,
  /** Leadership transfers that this node completed by resigning. */
  LEADERSHIP_TRANSFERS,
  /** Values proposed by this node, no-ops included. */
  PROPOSALS,
  /** Bytes of values proposed by this node. */
  PROPOSED_BYTES,
  /** Values from earlier ballots that this node re-proposed. */
  REPROPOSALS,
  /** No-ops proposed. */
  NO_OPS,
  /** Votes cast. */
  VOTES,
  /** Reject messages that this node sent. */
  REJECTS_SENT,
  /** Reject messages that this node received. */
  REJECTS_RECEIVED,
  /** Requests for lost Accepts. */
  RESEND_REQUESTS,
  /** Accepts retransmitted. */
  ACCEPTS_RESENT,
  /** Heartbeats sent early because acknowledgements were overdue. */
  TAIL_LOSS_PROBES,
  /** Requests for chosen values. */
  CATCH_UP_REQUESTS,
  /** Chosen values learned from another node. */
  CATCH_UP_VALUES,
  /** Messages dropped because they belonged to an earlier ballot, incarnation or attempt. */
  STALE_MESSAGES,
  /** Sends that failed because the transport was back-pressured. */
  REPLICA_BACK_PRESSURE,
  /** Completed rounds of linearizable reads. One round may serve many reads. */
  READ_ROUNDS,
  /** Appends that the store refused for lack of capacity. */
  JOURNAL_BACK_PRESSURE,
  /** Gaps in the duty cycle that were longer than a quarter of the election timeout. */
  DUTY_CYCLE_STALLS
}
