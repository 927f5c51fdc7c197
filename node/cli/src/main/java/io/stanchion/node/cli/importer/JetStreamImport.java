package io.stanchion.node.cli.importer;

import io.stanchion.node.cli.importer.LiveImport.End;
import io.stanchion.node.cli.importer.LiveImport.Listener;
import io.stanchion.node.cli.importer.LiveImport.Result;
import io.stanchion.node.oldstore.ImportBatcher;
import io.stanchion.proto.InternalStreams;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.JetStreamSettings;
import io.stanchion.proto.stream.DeleteStreamProto;
import io.stanchion.proto.stream.LoadProto;
import io.stanchion.proto.stream.StreamCommand;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Follows the streams and consumers of one account at a running nats-server. They stay staged until the move ends, so nothing here delivers,
 * copies or expires their messages meanwhile. It can be interrupted and repeated at any time, because the log knows how far each stream has come.
 */
public final class JetStreamImport extends ImportRounds {
    /** The streams that are behind divide this time in each round. */
    private static final long ROUND_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final long TURN_NANOS_MIN = TimeUnit.MILLISECONDS.toNanos(250);

    /** The last listing has confirmed the one before it, which was copied. The oldest one has no position beyond those messages. */
    private static final int LISTINGS_KEPT = 3;

    private final SourceJetStream server;
    private final TargetStreams target;
    private final Map<String, LiveStreamImporter> copies = new TreeMap<>();
    private final Deque<Map<String, SourceStream>> listings = new ArrayDeque<>();
    private final Set<String> reportedBusy = new TreeSet<>();
    private final Set<String> reportedInternal = new TreeSet<>();
    private List<String> clients = List.of();
    private Map<String, SourceStream> mqttStreams = Map.of();
    private List<MqttStreamImporter> mqttCopies = List.of();
    private boolean isMqttCurrent;

    /** The streams that this import or an earlier one may have staged. */
    private final Set<String> known;

    private JetStreamImport(SourceJetStream server, TargetStreams target, ImportBatcher batcher, Listener listener)
            throws IOException {
        super(batcher, listener);
        this.server = server;
        this.target = target;
        known = target.staged();
    }

    /**
     * Blocks until the end.
     *
     * @throws IOException if the cluster does not answer, or the old server has not answered for a long time
     */
    public static List<Result> follow(
            SourceJetStream server, TargetStreams target, TargetLogAppender log, End end, Listener listener)
            throws IOException, InterruptedException {
        try (ImportBatcher batcher = new ImportBatcher(log)) {
            return new JetStreamImport(server, target, batcher, listener).follow(end);
        }
    }

    /** What an import that begins and ends now would store, and which configurations it would refuse. */
    public static List<Result> check(SourceJetStream server) throws IOException, InterruptedException {
        List<Result> results = new ArrayList<>();
        Map<String, SourceStream> listed = server.streams();
        for (MqttConversion conversion : MqttConversion.of(server, listed)) {
            results.add(conversion.check());
        }
        for (SourceStream stream : listed.values()) {
            if (!server.isCopied(stream.name())) {
                continue;
            }
            String failure = "";
            try {
                stream.config(JetStreamSettings.getDefaultInstance());
                stream.consumers(JetStreamSettings.getDefaultInstance());
            } catch (IOException e) {
                failure = String.valueOf(e.getMessage());
            }
            results.add(new Result(
                    stream.name(),
                    stream.first(),
                    stream.last(),
                    stream.messages(),
                    stream.consumerInfos().size(),
                    failure,
                    stream.repetitions()));
        }
        return results;
    }

    /** Deletes the streams of an unfinished import. Returns their number. */
    public static int discard(TargetStreams target, TargetLogAppender log) throws IOException, InterruptedException {
        Set<String> staged = target.staged();
        for (String name : staged) {
            log.append(List.of(discardOf(target, name)));
        }
        return staged.size();
    }

    /** The command has no effect on a stream that is not staged. */
    static CommandProto discardOf(TargetStreams target, String name) throws IOException {
        LoadProto.Builder step = LoadProto.newBuilder()
                .setStreamId(target.describe(name).getStreamId())
                .setDiscard(DeleteStreamProto.getDefaultInstance());
        return CommandProto.newBuilder()
                .setStream(StreamCommand.newBuilder()
                        .setAccount(target.account())
                        .setName(name)
                        .setLoad(step))
                .build();
    }

    @Override
    void list(End end) throws IOException, InterruptedException {
        boolean hadClients = !clients.isEmpty();
        clients = server.clients(); // first, so that the list has all that a client did before it left
        Map<String, SourceStream> listed = server.streams();
        for (String name :
                listed.keySet().stream().filter(InternalStreams::contains).toList()) {
            if (reportedInternal.add(name)) {
                listener.onWarning(
                        name + " is not imported, because this cluster keeps its own MQTT state under that name");
            }
        }
        onMqttListed(listed);
        listed.keySet().removeIf(name -> !server.isCopied(name));
        for (String name :
                known.stream().filter(each -> !listed.containsKey(each)).toList()) {
            if (server.isCopied(name) && !server.isDeleted(name)) {
                throw new SourceException("the old server has not listed stream " + name);
            }
            importBatcher.add(discardOf(target, name), 1, reply -> {});
            known.remove(name);
            copies.remove(name);
            onUsed();
        }
        known.addAll(listed.keySet());
        if (!copies.keySet().equals(listed.keySet()) || (end == End.WITHOUT_CLIENTS && !clients.isEmpty())) {
            onUsed();
        }
        for (SourceStream stream : listed.values()) {
            if (copies.computeIfAbsent(
                            stream.name(), name -> new LiveStreamImporter(stream, server, target, importBatcher))
                    .onListed(stream)) {
                onUsed();
                if (end != End.NEVER && !hadClients && clients.isEmpty() && reportedBusy.add(stream.name())) {
                    listener.onWarning(stream.name()
                            + " still changes; the move waits for its schedules, and for clients in other accounts");
                }
            }
        }
        listings.add(listed);
        if (listings.size() > LISTINGS_KEPT) {
            listings.remove();
        }
    }

    private void onMqttListed(Map<String, SourceStream> listed) {
        Map<String, SourceStream> streams = new TreeMap<>(listed);
        streams.keySet().retainAll(MqttConversion.STREAMS);
        if (!activityOf(streams).equals(activityOf(mqttStreams))) {
            isMqttCurrent = false;
            onUsed();
        }
        if (mqttStreams.isEmpty() && !streams.isEmpty() && !server.isCopied(MqttConversion.SESSIONS)) {
            listener.onWarning(
                    "the MQTT streams are converted for the clients of this cluster. If a leaf node that remains a nats-server keeps its sessions in them, add --keep-mqtt-streams");
        }
        mqttStreams = streams;
    }

    private static List<List<Object>> activityOf(Map<String, SourceStream> streams) {
        return streams.values().stream().map(SourceStream::activity).toList();
    }

    /** The first conversion shows problems while the clients still use the old server. The next one waits until that server is idle. */
    private void copyMqtt(boolean mayBeLast) throws IOException, InterruptedException {
        if (isMqttCurrent || !(mayBeLast || mqttCopies.isEmpty())) {
            return;
        }
        List<MqttStreamImporter> converted = new ArrayList<>();
        for (MqttConversion conversion : MqttConversion.of(server, mqttStreams)) {
            MqttStreamImporter copy = new MqttStreamImporter(conversion, target, importBatcher);
            copy.copy();
            converted.add(copy);
            warnOnce(conversion.name(), copy.failure());
            if (mqttCopies.isEmpty()) {
                conversion.notes().forEach(note -> listener.onWarning(conversion.name() + ": " + note));
            }
        }
        mqttCopies = converted;
        isMqttCurrent = converted.stream().allMatch(copy -> copy.failure().isEmpty());
    }

    @Override
    boolean copy(boolean mayBeLast) throws IOException, InterruptedException {
        long behind = copies.values().stream().filter(copy -> copy.lag() > 0).count();
        boolean hasMore = false;
        for (Map.Entry<String, LiveStreamImporter> copy : copies.entrySet()) {
            hasMore |= copy.getValue().copy(Math.max(TURN_NANOS_MIN, ROUND_NANOS / Math.max(1, behind)), mayBeLast);
            warnOnce(copy.getKey(), copy.getValue().failure());
        }
        copyMqtt(mayBeLast);
        importBatcher.flush();
        listener.onProgress(
                copies.size() + mqttCopies.size(),
                copies.values().stream().mapToLong(LiveStreamImporter::lag).sum(),
                clients);
        return hasMore;
    }

    @Override
    boolean isSettled() {
        return copies.values().stream().allMatch(LiveStreamImporter::isSettled);
    }

    /** If a stream has failed, all stay staged. Then the clients can return to the old server, and the import can continue later. */
    @Override
    List<Result> finish() throws IOException, InterruptedException {
        if (isMqttCurrent
                && copies.values().stream().allMatch(copy -> copy.failure().isEmpty())) {
            for (MqttStreamImporter copy : mqttCopies) {
                copy.finish();
            }
            Map<String, SourceStream> earlier = listings.element();
            Map<String, Long> idleOrigins = new TreeMap<>();
            listings.getLast().forEach((name, stream) -> {
                if (earlier.getOrDefault(name, stream).last() == stream.last()) {
                    idleOrigins.put(name, stream.last());
                }
            });
            for (Map.Entry<String, LiveStreamImporter> copy : copies.entrySet()) {
                copy.getValue()
                        .finish(Objects.requireNonNull(earlier.get(copy.getKey()))
                                .positions(idleOrigins));
            }
            importBatcher.flush();
        }
        return Stream.concat(
                        mqttCopies.stream().map(MqttStreamImporter::result),
                        copies.values().stream().map(LiveStreamImporter::result))
                .toList();
    }
}
