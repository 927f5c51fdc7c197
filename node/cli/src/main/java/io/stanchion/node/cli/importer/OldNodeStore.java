package io.stanchion.node.cli.importer;

import io.stanchion.node.oldstore.StoredDurable;
import io.stanchion.proto.filestore.ServerInfo;
import java.io.IOException;
import java.util.List;
import java.util.function.Consumer;

/** The store of one nats-streaming-server: a directory or a database. It is only read. */
interface OldNodeStore {
    /** The path or address, for messages. */
    String place();

    ServerInfo server();

    /** How many clients were connected when the server stopped, as far as that is known. */
    int clientCount();

    /** The names of all channels, sorted. */
    List<String> channels() throws IOException;

    boolean has(String channel);

    /** @param notes receives sentences about irregularities */
    OldMessageReader messages(String channel, ReadOptions options, Consumer<String> notes) throws IOException;

    /** @param notes receives a sentence for each missing part */
    List<StoredDurable> durables(String channel, ReadOptions options, Consumer<String> notes) throws IOException;

    /** Bytes of all messages, for progress reports. */
    long messageBytes() throws IOException;
}
