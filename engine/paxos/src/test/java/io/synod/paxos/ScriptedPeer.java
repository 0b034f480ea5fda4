package io.synod.paxos;

/** Another node in a test's script. Each method delivers one of its messages in one ballot. */
record ScriptedPeer(ReplicaFixture to, int id, long ballot) {
  void promises() {
    promises(ReplicaFixture.none());
  }

  void promises(final VoteRanges votes) {
    to.promise(id, ballot, 0, votes);
  }

  void promisesWithChosenThrough(final long instance) {
    to.promise(id, ballot, instance, ReplicaFixture.none());
  }

  void promisesInAttempt(final int attempt) {
    to.replica.inbox().onPromise(id, 1, ballot, attempt, 0, 0, 1, ReplicaFixture.none());
  }

  void rejectsFor(final long promised) {
    to.replica.inbox().onReject(id, ballot, promised);
  }

  void sendsVote(final long instance, final long voted, final String value) {
    to.votedValue(id, ballot, instance, voted, value);
  }

  void acceptsThrough(final long instance) {
    to.accepted(id, ballot, instance);
  }

  void answersAsIncarnation(final long incarnation) {
    to.replica.inbox().onAccepted(id, incarnation, ballot, 0, 0, 0);
  }

  void asksToResend(final long first, final long last) {
    to.replica.inbox().onResend(id, ballot, first, last);
  }

  void fetchesChosen(final long instance) {
    to.replica.inbox().onFetchChosen(id, instance, instance);
  }

  void sendsChosen(final long instance, final String value) {
    to.learn(id, instance, ballot, value);
  }

  void prepares() {
    to.replica.inbox().onPrepare(id, ballot, 1, 0);
  }

  void proposes(final long instance, final String value) {
    to.accept(ballot, 1, instance, 0, value);
  }

  void announcesChosenThrough(final long instance) {
    to.heartbeat(ballot, 1, instance, instance);
  }

  void announcesTail(final long instance) {
    to.heartbeat(ballot, 1, 0, instance);
  }
}
