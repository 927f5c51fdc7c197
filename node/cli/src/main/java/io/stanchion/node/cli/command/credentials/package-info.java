/** The commands that make passwords and keys. They talk to no node, and take no secret as an argument. */
@NullMarked
package io.stanchion.node.cli.command.credentials;

import org.jspecify.annotations.NullMarked;
