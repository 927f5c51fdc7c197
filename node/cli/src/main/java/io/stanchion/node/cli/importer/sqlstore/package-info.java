/** The SQL store of nats-streaming-server as a source of the import. */
@NullMarked
package io.stanchion.node.cli.importer.sqlstore;

import org.jspecify.annotations.NullMarked;
