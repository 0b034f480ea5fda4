package io.synod.server.internal.transport;

import io.aeron.Publication;
import io.aeron.driver.PublicationImage;
import io.aeron.protocol.DataHeaderFlyweight;

/** Learns which streams have work, so that a media driver does not have to visit all of them. */
public interface StreamActivity {
  /** For a driver that visits every stream in every cycle. */
  StreamActivity NONE = new StreamActivity() {};

  /** Called on the driver's thread after an image has received data or a heartbeat. */
  default void onData(final PublicationImage image, final DataHeaderFlyweight header) {}

  /** Called on the driver's thread after a receiver has sent a NAK or has asked for a SETUP. */
  default void onRequest(final int sessionId, final int streamId) {}

  /** Called on any thread after an attempt to write to a UDP publication, even a failed one. */
  default void onOffer(final Publication publication) {}
}
