/** The temporary cluster of a warm-up. The node finds it with {@link java.util.ServiceLoader}. */
package io.synod.warmup.internal;
