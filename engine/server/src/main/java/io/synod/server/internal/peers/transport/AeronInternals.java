package io.synod.server.internal.peers.transport;

import io.aeron.Aeron;
import io.aeron.LogBuffers;
import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.PublicationImage;
import io.aeron.driver.Receiver;
import io.aeron.driver.Sender;
import io.aeron.driver.buffer.LogFactory;
import io.aeron.driver.buffer.RawLog;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.IntHashSet;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.CompositeAgent;
import org.agrona.concurrent.status.Position;

/**
 * All access to private fields of Aeron and Agrona. Check each of them before upgrading Aeron.
 *
 * <p>The validation of datagrams needs the {@link Field} constants, so no driver starts if one is
 * missing. The fields that are only named here serve the tuning. Without them, the driver is slower
 * and the node warns.
 */
final class AeronInternals {
  private static final String INTEREST = DataPacketDispatcher.class.getName() + "$StreamInterest";

  /** Its setter is not public, and the stock factory lets a full file system crash the JVM. */
  private static final Field LOG_FACTORY =
      requiredField(MediaDriver.Context.class.getName(), "logFactory");

  /** Leads to the next four fields, which hold the receiver's state of one stream id. */
  private static final Field INTERESTS =
      requiredField(DataPacketDispatcher.class.getName(), "streamInterestByIdMap");

  /**
   * Data is checked against its image before Aeron inserts it, but an endpoint is given no image.
   */
  private static final Field IMAGES = requiredField(INTEREST, "activeImageByIdMap");

  /** Shows a setup that is in progress, and lets one that has failed be tried again. */
  private static final Field STATES = requiredField(INTEREST, "sessionInterestByIdMap");

  /** Resources are reserved only for a setup frame that a subscription will accept. */
  private static final Field IS_ALL_SESSIONS = requiredField(INTEREST, "isAllSessions");

  /** Decides the same for a subscription that names its session. */
  private static final Field SUBSCRIBED = requiredField(INTEREST, "subscribedSessionIds");

  /** Aeron silently drops data beyond this position, which must then not count as received. */
  private static final Field OVERRUN =
      requiredField(PublicationImage.class.getName(), "lastOverrunThreshold");

  /** A NAK is checked against the frames in the log before Aeron retransmits from there. */
  private static final Field RAW_LOG = requiredField(NetworkPublication.class.getName(), "rawLog");

  /** A status message or a NAK must not refer to data that has not been sent. */
  private static final Field SENDER_POSITION =
      requiredField(NetworkPublication.class.getName(), "senderPosition");

  /** If an interrupt closes the file that the client is mapping, its stream never opens. */
  private static final Field MAPPER =
      requiredField(Aeron.Context.class.getName(), "logBuffersFactory");

  /** Only Aeron 1.51 has this switch for a thread that Synod does not need. */
  private static final String ASYNC_EXECUTOR = "asyncExecutorEnabled";

  /** The tuned duty cycle runs the sender alone, but a driver exposes only its composite agent. */
  private static final String AGENTS = "agents";

  /** Leads from the sender to its sockets. */
  private static final String SENDER_POLLER = "controlTransportPoller";

  /** The sender allocates an iterator over this list in every cycle. */
  private static final String SENDER_SOCKETS = "transports";

  /** Leads from the receiver to its sockets. */
  private static final String RECEIVER_POLLER = "dataTransportPoller";

  /** The receiver allocates an iterator over this list in every cycle. */
  private static final String RECEIVER_SOCKETS = "channelAndTransports";

  private AeronInternals() {}

  static void logFactory(final MediaDriver.Context context, final LogFactory factory) {
    set(LOG_FACTORY, context, factory);
  }

  private static void set(final Field field, final Object owner, final Object value) {
    try {
      field.set(owner, value);
    } catch (final IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Sets how a client maps the log buffer with a file name. Aeron's interface is not public. */
  static void mapper(final Aeron.Context context, final Function<String, LogBuffers> mapper) {
    final Class<?> type = MAPPER.getType();
    final InvocationHandler handler =
        (proxy, method, arguments) ->
            method.getDeclaringClass() == type
                ? mapper.apply((String) arguments[0])
                : method.invoke(mapper, arguments);
    set(
        MAPPER,
        context,
        Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  /** Returns the image that receives a session's data, or null. */
  static PublicationImage image(
      final DataPacketDispatcher dispatcher, final int streamId, final int sessionId) {
    final Object interest = interest(dispatcher, streamId);
    return interest == null ? null : (PublicationImage) map(IMAGES, interest).get(sessionId);
  }

  /** Returns true if a session is subscribed to, and is neither being set up nor cooling down. */
  static boolean awaitsSetup(
      final DataPacketDispatcher dispatcher, final int streamId, final int sessionId) {
    final Object interest = interest(dispatcher, streamId);
    return interest != null
        && !map(STATES, interest).containsKey(sessionId)
        && ((Boolean) get(IS_ALL_SESSIONS, interest)
            || ((IntHashSet) get(SUBSCRIBED, interest)).contains(sessionId));
  }

  /** Forgets a session whose image could not be created. Aeron would ignore it forever. */
  static void forgetFailedSetup(
      final DataPacketDispatcher dispatcher, final int streamId, final int sessionId) {
    final Object interest = interest(dispatcher, streamId);
    if (interest != null
        && map(STATES, interest).get(sessionId) instanceof Enum<?> state
        && state.name().equals("INIT_IN_PROGRESS")) {
      map(STATES, interest).remove(sessionId);
    }
  }

  /** Returns the position after which the image drops datagrams as a flow-control overrun. */
  static long overrunPosition(final PublicationImage image) {
    try {
      return OVERRUN.getLong(image);
    } catch (final IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  static RawLog log(final NetworkPublication publication) {
    return (RawLog) get(RAW_LOG, publication);
  }

  static Position senderPosition(final NetworkPublication publication) {
    return (Position) get(SENDER_POSITION, publication);
  }

  static void disableAsyncExecutor(final MediaDriver.Context context)
      throws ReflectiveOperationException {
    field(MediaDriver.Context.class, ASYNC_EXECUTOR).set(context, false);
  }

  /** Returns one of the agents of a driver that runs on a single thread. */
  static Agent part(final Agent driver, final Class<? extends Agent> kind)
      throws ReflectiveOperationException {
    return Arrays.stream((Agent[]) field(CompositeAgent.class, AGENTS).get(driver))
        .filter(kind::isInstance)
        .findAny()
        .orElseThrow();
  }

  /** Replaces the sender's and then the receiver's list of sockets. */
  static void replaceSocketLists(final Agent driver, final UnaryOperator<List<?>> replacement)
      throws ReflectiveOperationException {
    replaceList(part(driver, Sender.class), SENDER_POLLER, SENDER_SOCKETS, replacement);
    replaceList(part(driver, Receiver.class), RECEIVER_POLLER, RECEIVER_SOCKETS, replacement);
  }

  private static void replaceList(
      final Agent agent,
      final String pollerName,
      final String listName,
      final UnaryOperator<List<?>> replacement)
      throws ReflectiveOperationException {
    final Object poller = field(agent.getClass(), pollerName).get(agent);
    final Field sockets = field(poller.getClass(), listName);
    sockets.set(poller, replacement.apply((List<?>) sockets.get(poller)));
  }

  private static Object interest(final DataPacketDispatcher dispatcher, final int streamId) {
    return map(INTERESTS, dispatcher).get(streamId);
  }

  private static Int2ObjectHashMap<?> map(final Field field, final Object owner) {
    return (Int2ObjectHashMap<?>) get(field, owner);
  }

  private static Object get(final Field field, final Object owner) {
    try {
      return field.get(owner);
    } catch (final IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Field requiredField(final String className, final String name) {
    try {
      return field(Class.forName(className), name);
    } catch (final ReflectiveOperationException e) {
      throw new IllegalStateException(
          "Synod cannot validate datagrams with this version of Aeron; use the version in Synod's"
              + " pom.xml",
          e);
    }
  }

  private static Field field(final Class<?> owner, final String name) throws NoSuchFieldException {
    final Field field = owner.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }
}
