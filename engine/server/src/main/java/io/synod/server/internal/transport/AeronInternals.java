package io.synod.server.internal.transport;

import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.NetworkPublication;
import io.aeron.driver.PublicationImage;
import io.aeron.driver.buffer.LogFactory;
import io.aeron.driver.buffer.RawLog;
import java.lang.reflect.Field;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.IntHashSet;
import org.agrona.concurrent.status.Position;

/**
 * Reflective access to the private state of Aeron's media driver that the validation of datagrams
 * needs. Unlike the tuning, this access is not optional: no driver starts if a field is missing.
 */
final class AeronInternals {
  private static final String INTEREST = DataPacketDispatcher.class.getName() + "$StreamInterest";

  private static final Field LOG_FACTORY =
      requiredField(MediaDriver.Context.class.getName(), "logFactory");
  private static final Field INTERESTS =
      requiredField(DataPacketDispatcher.class.getName(), "streamInterestByIdMap");
  private static final Field IMAGES = requiredField(INTEREST, "activeImageByIdMap");
  private static final Field STATES = requiredField(INTEREST, "sessionInterestByIdMap");
  private static final Field IS_ALL_SESSIONS = requiredField(INTEREST, "isAllSessions");
  private static final Field SUBSCRIBED = requiredField(INTEREST, "subscribedSessionIds");
  private static final Field OVERRUN =
      requiredField(PublicationImage.class.getName(), "lastOverrunThreshold");
  private static final Field RAW_LOG = requiredField(NetworkPublication.class.getName(), "rawLog");
  private static final Field SENDER_POSITION =
      requiredField(NetworkPublication.class.getName(), "senderPosition");

  private AeronInternals() {}

  /** Returns an accessible private field. All reflection on Aeron goes through this method. */
  static Field field(final Class<?> owner, final String name) throws NoSuchFieldException {
    final Field field = owner.getDeclaredField(name);
    field.setAccessible(true);
    return field;
  }

  static void logFactory(final MediaDriver.Context context, final LogFactory factory) {
    try {
      LOG_FACTORY.set(context, factory);
    } catch (final IllegalAccessException e) {
      throw new IllegalStateException(e);
    }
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
}
