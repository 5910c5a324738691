package org.apache.mesos.scheduler;

/**
 * Declares the one class of Mesos 1.11 that the driver names and older Mesos jars lack, so that the
 * driver compiles against any of them with the same result. It is not packed into the jar.
 */
public final class Protos {
  public static final class OfferConstraints {
    public native byte[] toByteArray();
  }
}
