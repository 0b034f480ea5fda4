package io.synod.verification.mutation;

import java.io.IOException;
import java.io.InputStream;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Loads a separate copy of the project's classes in which the mutated classes replace the real
 * ones, so that mutants do not affect each other.
 */
final class MutantLoader extends ClassLoader {
  private static final String PROJECT = "io.synod.";
  private static final String GATE = MutantLoader.class.getPackageName() + ".";
  private static final Map<String, byte[]> REAL = new ConcurrentHashMap<>();

  static {
    registerAsParallelCapable();
  }

  private final Map<String, byte[]> changed;

  MutantLoader(final Map<String, byte[]> changed) {
    super(MutantLoader.class.getClassLoader());
    this.changed = changed;
  }

  @Override
  protected Class<?> loadClass(final String name, final boolean resolve)
      throws ClassNotFoundException {
    if (!name.startsWith(PROJECT) || name.startsWith(GATE)) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      final Class<?> loaded = findLoadedClass(name);
      return loaded == null ? findClass(name) : loaded;
    }
  }

  @Override
  protected Class<?> findClass(final String name) throws ClassNotFoundException {
    final byte[] mutated = changed.get(name);
    final byte[] bytes = mutated == null ? original(name) : mutated;
    if (bytes.length == 0) {
      throw new ClassNotFoundException(name);
    }
    return defineClass(name, bytes, 0, bytes.length);
  }

  /** Returns the bytes of a class without the mutant, which are empty if there is no such class. */
  byte[] original(final String name) {
    return REAL.computeIfAbsent(name, this::read);
  }

  private byte[] read(final String name) {
    final String path = name.replace('.', '/') + ".class";
    try (InputStream in = getParent().getResourceAsStream(path)) {
      return in == null ? new byte[0] : in.readAllBytes();
    } catch (final IOException ex) {
      throw new MutationException("cannot read class " + name, ex);
    }
  }
}
