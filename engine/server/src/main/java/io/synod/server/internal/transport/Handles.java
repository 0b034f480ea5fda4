package io.synod.server.internal.transport;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.invoke.VarHandle;
import org.agrona.LangUtil;

/**
 * Looks up private members of Aeron's driver for the {@link SelectiveDriver}. A handle in a static
 * final field is as fast as a direct access. A missing member causes a {@link LinkageError}.
 */
final class Handles {
  private Handles() {}

  static VarHandle field(final Class<?> owner, final String name, final Class<?> type) {
    try {
      return lookup(owner).findVarHandle(owner, name, type).withInvokeExactBehavior();
    } catch (final ReflectiveOperationException e) {
      throw new LinkageError(name, e);
    }
  }

  static MethodHandle method(
      final Class<?> owner, final String name, final Class<?> result, final Class<?>... arguments) {
    try {
      return lookup(owner).findVirtual(owner, name, MethodType.methodType(result, arguments));
    } catch (final ReflectiveOperationException e) {
      throw new LinkageError(name, e);
    }
  }

  /** Throws what a method handle has thrown. The return type lets the caller write "throw". */
  static RuntimeException rethrow(final Throwable cause) {
    LangUtil.rethrowUnchecked(cause);
    return new IllegalStateException(cause);
  }

  private static MethodHandles.Lookup lookup(final Class<?> owner) throws IllegalAccessException {
    return MethodHandles.privateLookupIn(owner, MethodHandles.lookup());
  }
}
