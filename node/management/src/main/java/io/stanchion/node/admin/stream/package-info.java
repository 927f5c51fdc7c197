/** The streams and consumers of JetStream, as operators see them. */
@NullMarked
package io.stanchion.node.admin.stream;

import org.jspecify.annotations.NullMarked;
