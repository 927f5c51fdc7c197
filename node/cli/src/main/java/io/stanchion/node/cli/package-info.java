/**
 * The executable: the process around a node, with its reloads, PID and ports files and exit statuses, and the
 * training runs that warm up the JVM. Start with {@code Main}.
 */
@NullMarked
package io.stanchion.node.cli;

import org.jspecify.annotations.NullMarked;
