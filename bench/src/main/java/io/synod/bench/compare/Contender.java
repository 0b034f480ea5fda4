package io.synod.bench.compare;

/** A column of the README's table: Synod with its defaults, or Aeron Cluster with a durability. */
enum Contender {
  SYNOD("Synod with fsync and TLS", SystemUnderTest.SYNOD_TLS, true),
  AERON_WITH_FSYNC("Aeron Cluster with fsync", SystemUnderTest.AERON_CLUSTER, true),
  AERON_WITHOUT_FSYNC("Aeron Cluster without fsync", SystemUnderTest.AERON_CLUSTER, false);

  static final int COMMAND_LENGTH = 64;

  final String title;
  final SystemUnderTest system;
  private final boolean isDurable;

  Contender(final String title, final SystemUnderTest system, final boolean isDurable) {
    this.title = title;
    this.system = system;
    this.isDurable = isDurable;
  }

  Setup setup() {
    return new Setup(isDurable, COMMAND_LENGTH);
  }
}
