package io.stanchion.node.cli.importer;

/** A connection to the server from which an import reads. */
public sealed interface RunningServer extends AutoCloseable permits LiveSourceServer, SourceJetStream {
    @Override
    void close() throws InterruptedException;
}
