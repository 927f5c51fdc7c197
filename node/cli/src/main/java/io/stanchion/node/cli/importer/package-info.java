/**
 * Moves the data of a nats-streaming-server into a running cluster. {@code StoreImporter} reads the FILE or SQL store
 * of a stopped server, {@code LiveImport} follows a running server, and {@code ImportVerifier} checks the result.
 */
@NullMarked
package io.stanchion.node.cli.importer;

import org.jspecify.annotations.NullMarked;
