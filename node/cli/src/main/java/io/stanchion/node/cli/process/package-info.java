/** The endpoint files and signals by which commands reach the nodes that run on the same machine. */
@NullMarked
package io.stanchion.node.cli.process;

import org.jspecify.annotations.NullMarked;
