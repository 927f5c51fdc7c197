package io.stanchion.gateway.link;

import io.stanchion.gateway.link.status.LinkServiceStatus;
import java.io.IOException;

/** One kind of link of a node, with its listener and its diallers: leaf nodes, the super-cluster, or routes. Thread-safe. */
public interface LinkService extends AutoCloseable {
    /** Settings whose files are read and whose OCSP staples are fetched. */
    interface Change {
        /** Puts the settings in force. Never waits for a responder. */
        void apply() throws IOException;
    }

    /** Begins to listen and to dial. */
    void open() throws IOException;

    /** The node is about to stop, so other servers should prefer its peers. */
    void becomeLameDuck();

    LinkServiceStatus status();

    /** Stops listening and dialling. {@link LinkContext#closeLinks} closes the links that remain. */
    @Override
    void close();
}
