/** Admin commands, backups, monitoring, the HTTP API and the console. */
@NullMarked
package io.stanchion.systemtests.operations;

import org.jspecify.annotations.NullMarked;
