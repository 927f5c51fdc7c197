package io.stanchion.node.cli.importer;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.node.oldstore.StoredDurable;
import io.stanchion.platform.FileOperations;
import io.stanchion.proto.filestore.ClientDelete;
import io.stanchion.proto.filestore.ClientInfo;
import io.stanchion.proto.filestore.ServerInfo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The data directory of a nats-streaming-server with a FILE store. It is only read.
 *
 * <pre>
 * server.dat              the cluster ID
 * clients.dat             who is connected
 * orders/msgs.1.dat       messages of the channel "orders"; msgs.1.idx is an index of them
 * orders/subs.dat         its subscriptions
 * </pre>
 */
final class OldFileStore implements OldNodeStore {
    private static final Pattern SLICE = Pattern.compile("msgs\\.(\\d+)\\.dat");
    private static final int CLIENT_ADDED = 1;
    private static final int CLIENT_DELETED = 2;

    private final Path root;
    private final ServerInfo server;

    /** Who was connected when the server stopped. */
    private final Set<String> clients = new TreeSet<>();

    private @Nullable CorruptFileException clientsCorruption;

    private OldFileStore(Path root, ServerInfo server) {
        this.root = root;
        this.server = server;
    }

    /** @throws IOException with a sentence for the operator, if this is no such directory */
    static OldFileStore open(Path root) throws IOException {
        Path serverFile = root.resolve("server.dat");
        if (!Files.isRegularFile(serverFile)) {
            throw new IOException(root + " is no data directory of a nats-streaming-server with a FILE store: it has no"
                    + " file server.dat. Name the directory that the old server was given with -dir");
        }
        OldFileStore store = new OldFileStore(root, readServer(serverFile));
        store.readClients(root.resolve("clients.dat"));
        return store;
    }

    private static ServerInfo readServer(Path file) throws IOException {
        try (RecordFile records = new RecordFile(file, RecordFile.Form.PLAIN)) {
            if (!records.next()) {
                throw new CorruptFileException(file, records.end(), "it is empty");
            }
            return ServerInfo.parseFrom(ByteString.copyFrom(records.content(), 0, records.length()));
        } catch (CorruptFileException | InvalidProtocolBufferException e) {
            throw new IOException(
                    e.getMessage() + "; this file only names the cluster and the node. To get a new one, start the old"
                            + " server as always, but with an empty -dir, and copy server.dat from there",
                    e);
        }
    }

    private void readClients(Path file) throws IOException {
        if (!Files.exists(file)) {
            return;
        }
        try (RecordFile records = new RecordFile(file, RecordFile.Form.TYPED)) {
            while (records.next()) {
                ByteString content = ByteString.copyFrom(records.content(), 0, records.length());
                switch (records.type()) {
                    case CLIENT_ADDED ->
                        clients.add(ClientInfo.parseFrom(content).getId());
                    case CLIENT_DELETED ->
                        clients.remove(ClientDelete.parseFrom(content).getId());
                    default ->
                        throw new CorruptFileException(
                                file, records.offset(), "there is no record of type " + records.type());
                }
            }
        } catch (CorruptFileException e) {
            clientsCorruption = e;
        } catch (InvalidProtocolBufferException e) {
            clientsCorruption = new CorruptFileException(file, "a record is no client");
        }
    }

    @Override
    public String place() {
        return root.toString();
    }

    @Override
    public ServerInfo server() {
        return server;
    }

    @Override
    public int clientCount() {
        return clients.size();
    }

    @Override
    public List<String> channels() throws IOException {
        List<String> names = new ArrayList<>();
        for (Path directory : FileOperations.list(root).stream()
                .filter(OldFileStore::isChannel)
                .toList()) {
            names.add(channelIn(directory));
        }
        return names.stream().sorted().toList();
    }

    /** Java decodes file names in the encoding of the locale. A name that does not survive this would become another channel. */
    private static String channelIn(Path directory) throws IOException {
        String name = String.valueOf(directory.getFileName());
        if (!isNameOf(directory, name)) {
            throw new IOException(
                    "the name of the directory " + directory.toUri() + " cannot be decoded as "
                            + System.getProperty("native.encoding")
                            + "; set LANG to a UTF-8 locale that \"locale -a\" lists, or rename the directory if its name is not UTF-8");
        }
        return name;
    }

    private static boolean isNameOf(Path directory, String name) {
        try {
            return directory.resolveSibling(name).equals(directory);
        } catch (InvalidPathException e) {
            return false;
        }
    }

    private static boolean isChannel(Path directory) {
        if (!Files.isDirectory(directory)) {
            return false;
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .anyMatch(name ->
                            name.equals("subs.dat") || SLICE.matcher(name).matches());
        } catch (IOException e) {
            return true; // reading it says what is wrong
        }
    }

    @Override
    public boolean has(String channel) {
        return isChannel(root.resolve(channel));
    }

    @Override
    public OldMessageReader messages(String channel, ReadOptions options, Consumer<String> notes) throws IOException {
        return new FileMessageReader(root.resolve(channel), slices(channel), options, notes);
    }

    /** The data files of a channel, the oldest first. */
    private List<Path> slices(String channel) throws IOException {
        record Slice(long number, Path file) {}
        List<Slice> slices = new ArrayList<>();
        for (Path file : FileOperations.list(root.resolve(channel))) {
            Matcher name = SLICE.matcher(String.valueOf(file.getFileName()));
            if (name.matches()) {
                slices.add(new Slice(Long.parseLong(name.group(1)), file));
            }
        }
        return slices.stream()
                .sorted(Comparator.comparingLong(Slice::number))
                .map(Slice::file)
                .toList();
    }

    @Override
    public List<StoredDurable> durables(String channel, ReadOptions options, Consumer<String> notes)
            throws IOException {
        if (clientsCorruption != null) {
            options.skipOrThrow(clientsCorruption, notes);
        }
        SubscriptionsFile subscriptions =
                SubscriptionsFile.read(root.resolve(channel).resolve("subs.dat"), options, notes);
        StoredDurable.noteOthers(subscriptions.passing(), notes);
        return subscriptions.durables(clientsCorruption == null ? clients : null);
    }

    @Override
    public long messageBytes() throws IOException {
        long bytes = 0;
        for (String channel : channels()) {
            for (Path slice : slices(channel)) {
                bytes += Files.size(slice);
            }
        }
        return bytes;
    }
}
