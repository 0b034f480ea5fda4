package io.synod.net.tls;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.abort;

import javax.net.ssl.SSLException;
import jnr.ffi.LibraryLoader;
import jnr.ffi.Memory;
import jnr.ffi.Pointer;
import jnr.ffi.annotations.Delegate;
import org.junit.jupiter.api.Test;

class EmptyLibraryContextTest {
  private static final int EC = 408;
  private static final Pointer KEY_TYPES =
      Memory.allocateDirect(jnr.ffi.Runtime.getSystemRuntime(), Integer.BYTES);

  /** Declares that an engine is responsible for EC keys. No such key is used meanwhile. */
  private static final KeyMethods EC_METHODS =
      (engine, method, types, type) -> {
        KEY_TYPES.putInt(0, EC);
        types.putPointer(0, KEY_TYPES);
        return 1;
      };

  public interface KeyMethods {
    @Delegate
    int list(long engine, long method, Pointer types, int type);
  }

  public interface Engines {
    long ENGINE_new();

    int ENGINE_set_pkey_meths(long engine, KeyMethods methods);

    int ENGINE_register_pkey_meths(long engine);

    void ENGINE_unregister_pkey_meths(long engine);
  }

  @Test
  void shouldNoticeAnEngineThatWouldDecodeKeys() throws SSLException {
    final OpenSsl library;
    final Engines engines;
    final long engine;
    try {
      library = OpenSsl.Loader.load();
      engines = LibraryLoader.create(Engines.class).load("libssl.so.3");
      engine = engines.ENGINE_new();
    } catch (final SSLException | UnsatisfiedLinkError e) {
      abort("OpenSSL 3 with engines is not installed");
      return;
    }

    engines.ENGINE_set_pkey_meths(engine, EC_METHODS);
    engines.ENGINE_register_pkey_meths(engine);
    try {
      assertThrows(SSLException.class, () -> EmptyLibraryContext.checkEffective(library));
    } finally {
      engines.ENGINE_unregister_pkey_meths(engine);
    }
    EmptyLibraryContext.checkEffective(library);
  }
}
