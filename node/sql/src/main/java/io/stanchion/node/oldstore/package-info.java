/** What the FILE store and the SQL store of nats-streaming-server have in common: messages, durables and encryption. */
@NullMarked
package io.stanchion.node.oldstore;

import org.jspecify.annotations.NullMarked;
