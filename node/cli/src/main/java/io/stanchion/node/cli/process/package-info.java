/** The endpoint files by which commands find the nodes that run on the same machine. */
@NullMarked
package io.stanchion.node.cli.process;

import org.jspecify.annotations.NullMarked;
