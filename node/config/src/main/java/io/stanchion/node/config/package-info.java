/**
 * The configuration: the file in NATS syntax, the command line, and the records that the rest of the node is built from. Only
 * {@link io.stanchion.node.config.settings.ConfigLoader} reads files and the environment.
 */
@NullMarked
package io.stanchion.node.config;

import org.jspecify.annotations.NullMarked;
