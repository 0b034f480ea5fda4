package io.synod.server.internal.transport;

import io.aeron.driver.DriverConductor;
import io.aeron.driver.IpcPublication;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.PublicationImage;
import io.aeron.driver.Receiver;
import io.aeron.driver.Sender;
import io.aeron.driver.media.ControlTransportPoller;
import io.aeron.driver.media.DataTransportPoller;
import io.aeron.driver.status.SystemCounterDescriptor;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;
import java.util.Collection;
import java.util.List;
import org.agrona.collections.ArrayUtil;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.ringbuffer.RingBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * The steps of a driver's duty cycle that do not depend on the number of its UDP streams. The
 * driver must be in invoker mode, in which its agents call each other without queues.
 *
 * <p>Aeron's periodic name resolution is left out, because Synod gives it only numeric addresses.
 */
final class DriverParts {
  private static final VarHandle PUBLICATIONS =
      Handles.field(Sender.class, "networkPublications", NetworkPublication[].class);
  private static final VarHandle IMAGES =
      Handles.field(Receiver.class, "publicationImages", PublicationImage[].class);
  private static final VarHandle IS_COMMAND_IN_FLIGHT =
      Handles.field(DriverConductor.class, "asyncClientCommandInFlight", boolean.class);
  private static final MethodHandle ELICIT_SETUPS =
      Handles.method(Receiver.class, "checkPendingSetupMessages", void.class, long.class);
  private static final MethodHandle UPDATE_IPC_LIMIT =
      Handles.method(IpcPublication.class, "updatePublisherPositionAndLimit", int.class);

  private final MediaDriver.Context context;
  private final Sender sender;
  private final Receiver receiver;
  private final DriverConductor conductor;
  private final ControlTransportPoller controlSockets;
  private final DataTransportPoller dataSockets;
  private final RingBuffer clientCommands;
  private final Collection<?> internalCommands;
  private final Collection<?> resourcesToFree;
  private final List<?> ipcPublications;
  private final AtomicCounter bytesReceived;

  DriverParts(final MediaDriver driver) throws ReflectiveOperationException {
    final Agent whole = driver.sharedAgentInvoker().agent();
    context = driver.context();
    sender = (Sender) DriverAccess.part(whole, Sender.class);
    receiver = (Receiver) DriverAccess.part(whole, Receiver.class);
    conductor = (DriverConductor) DriverAccess.part(whole, DriverConductor.class);
    controlSockets = (ControlTransportPoller) get(sender, "controlTransportPoller");
    dataSockets = (DataTransportPoller) get(receiver, "dataTransportPoller");
    clientCommands = (RingBuffer) get(conductor, "toDriverCommands");
    internalCommands = (Collection<?>) get(conductor, "driverCmdQueue");
    resourcesToFree = (Collection<?>) get(conductor, "endOfLifeResources");
    ipcPublications = (List<?>) get(conductor, "ipcPublications");
    bytesReceived = context.systemCounters().get(SystemCounterDescriptor.BYTES_RECEIVED);
  }

  NetworkPublication[] publications() {
    return (NetworkPublication[]) PUBLICATIONS.get(sender);
  }

  PublicationImage[] images() {
    return (PublicationImage[]) IMAGES.get(receiver);
  }

  void removeImage(final PublicationImage image) {
    IMAGES.set(receiver, ArrayUtil.remove(images(), image));
  }

  /** Reads all sockets, and updates the limits of IPC publications. Returns the work count. */
  int poll(final long nowNs) {
    context.cachedNanoClock().update(nowNs);
    context.senderCachedNanoClock().update(nowNs);
    context.receiverCachedNanoClock().update(nowNs);
    final int received = dataSockets.pollTransports();
    bytesReceived.getAndAddRelease(received);
    int work = received + controlSockets.pollTransports();
    try {
      ELICIT_SETUPS.invokeExact(receiver, nowNs);
      for (int i = 0; i < ipcPublications.size(); i++) {
        work += (int) UPDATE_IPC_LIMIT.invokeExact((IpcPublication) ipcPublications.get(i));
      }
    } catch (final Throwable e) {
      throw Handles.rethrow(e);
    }
    return work;
  }

  /** Returns true if the conductor has work apart from its timers. */
  boolean hasCommands() {
    return (clientCommands.size() > 0 && !(boolean) IS_COMMAND_IN_FLIGHT.get(conductor))
        || !internalCommands.isEmpty()
        || !resourcesToFree.isEmpty();
  }

  /** Runs one cycle of the conductor, which visits every stream. Returns the work count. */
  int runConductor() {
    return conductor.doWork();
  }

  private static Object get(final Object owner, final String name)
      throws ReflectiveOperationException {
    return AeronInternals.field(owner.getClass(), name).get(owner);
  }
}
