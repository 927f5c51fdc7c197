package io.stanchion.node.cli.process;

import io.stanchion.node.config.NodeContact;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The content of an {@link EndpointFile}.
 *
 * @param configFiles the absolute paths of the files that the node was started with
 */
public record NodeEndpoint(NodeContact contact, List<Path> configFiles) {
    private static final int FORMAT_VERSION = 1;

    void writeTo(DataOutput out) throws IOException {
        out.writeInt(FORMAT_VERSION);
        contact.writeTo(out);
        out.writeInt(configFiles.size());
        for (Path file : configFiles) {
            out.writeUTF(file.toString());
        }
    }

    static NodeEndpoint readFrom(DataInput in) throws IOException {
        int version = in.readInt();
        if (version != FORMAT_VERSION) {
            throw new IOException("unsupported format version " + version);
        }
        try {
            NodeContact contact = NodeContact.readFrom(in);
            List<Path> configFiles = new ArrayList<>();
            for (int left = in.readInt(); left > 0; left--) {
                configFiles.add(Path.of(in.readUTF()));
            }
            return new NodeEndpoint(contact, configFiles);
        } catch (IllegalArgumentException e) {
            throw new IOException("malformed content", e);
        }
    }
}
