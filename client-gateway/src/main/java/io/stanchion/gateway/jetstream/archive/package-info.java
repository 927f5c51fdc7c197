/**
 * The archive formats of {@code nats backup}. {@code ArchiveReader} reads those of nats-server 2.9 to 2.15, and {@code ArchiveWriter} writes that
 * of 2.15. Both work piece by piece, without a file or a thread.
 */
@NullMarked
package io.stanchion.gateway.jetstream.archive;

import org.jspecify.annotations.NullMarked;
