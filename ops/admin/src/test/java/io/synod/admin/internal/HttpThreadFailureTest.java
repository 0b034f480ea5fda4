package io.synod.admin.internal;

import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.synod.server.internal.runtime.ThreadSupervisor;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class HttpThreadFailureTest {
  @Test
  void shouldFailItsNodeIfAJobFindsTheHeapFull() {
    final OutOfMemoryError error = new OutOfMemoryError("expected");
    final CompletableFuture<Void> begun = new CompletableFuture<>();

    final ThreadSupervisor supervisor =
        ThreadSupervisor.supervise(
            () -> {
              try (AdminServer server = AdminServer.onLoopback(null)) {
                server
                    .connector()
                    .getExecutor()
                    .execute(
                        () -> {
                          begun.complete(null);
                          throw error;
                        });
                begun.join();
              }
              return ThreadSupervisor.current();
            });

    assertSame(error, assertThrows(IllegalStateException.class, supervisor::check).getCause());
  }
}
