/**
 * The command line of operators: the commands, their options and output, and their connections to the peer ports of
 * running nodes. Start with {@code CommandTree}.
 */
@NullMarked
package io.stanchion.node.cli.command;

import org.jspecify.annotations.NullMarked;
