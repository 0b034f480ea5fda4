package io.synod.archive;

/** Instances that an archive should have, but does not. Both ends are inclusive. */
public record Gap(long first, long last) {
  @Override
  public String toString() {
    return "instances " + first + " to " + last;
  }
}
