package io.stanchion.node.cli.importer;

import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.LoadLimits;
import io.stanchion.proto.TimerHeaders;
import io.stanchion.proto.jetstream.ExportPage;
import io.stanchion.proto.jetstream.ExportedConsumer;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.jetstream.StreamConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Compares the streams and consumers of a nats-server with those of the cluster, whether they are staged or not. It changes neither. */
public final class JetStreamVerifier {
    private final String name;
    private final long first;
    private final TargetStreams target;
    private final List<String> named = new ArrayList<>();
    private long differences;
    private long messages;
    private int consumers;

    private interface OldMessages {
        @Nullable
        StoredMessage next() throws IOException, InterruptedException;
    }

    private interface OldPart<T> {
        T read() throws IOException;
    }

    private JetStreamVerifier(String name, long first, TargetStreams target) {
        this.name = name;
        this.first = first;
        this.target = target;
    }

    /** @param results receives each stream's result as soon as the stream is compared */
    public static void compare(SourceJetStream server, TargetStreams target, Consumer<ImportVerifier.Result> results)
            throws IOException, InterruptedException {
        Map<String, SourceStream> listed = server.streams();
        for (MqttConversion old : MqttConversion.of(server, listed)) {
            results.accept(
                    new JetStreamVerifier(old.name(), 1, target).compareWith(old::config, old::next, old::consumers));
        }
        for (SourceStream old : listed.values()) {
            if (server.isCopied(old.name())) {
                results.accept(new JetStreamVerifier(old.name(), old.first(), target)
                        .compareWith(
                                () -> old.config(target.settings()),
                                new SourceStreamReader(server, old.name(), 1, old.last())::next,
                                () -> old.consumers(target.settings()).values()));
            }
        }
    }

    private ImportVerifier.Result compareWith(
            OldPart<StreamConfig> config, OldMessages reader, OldPart<Collection<ExportedConsumer>> oldConsumers)
            throws IOException, InterruptedException {
        ExportPage here = target.describe(name);
        if (here.getStreamId() == 0) {
            differ("the stream is missing here");
        } else {
            if (!here.getInfo().getConfig().equals(config.read())) {
                differ("the configuration differs");
            }
            compareMessages(reader, here);
            compareConsumers(oldConsumers.read(), target.consumers(here.getStreamId()));
        }
        return new ImportVerifier.Result(name, messages, consumers, differences, named, List.of());
    }

    private void compareMessages(OldMessages reader, ExportPage stream) throws IOException, InterruptedException {
        StoredMessage old = reader.next();
        for (long from = 1; from != 0; ) {
            ExportPage page = target.messages(stream.getStreamId(), from);
            for (StoredMessage message : page.getMessagesList()) {
                for (; old != null && old.getSequence() < message.getSequence(); old = reader.next()) {
                    onUnmatched(old, stream, "is missing here");
                }
                if (old == null || old.getSequence() > message.getSequence()) {
                    onUnmatched(message, stream, "is only here");
                } else {
                    messages++;
                    if (!old.equals(message) && !(isGeneratedLater(old, stream) && isGeneratedLater(message, stream))) {
                        differ("message " + old.getSequence() + " has another subject, timestamp, header or payload");
                    }
                    old = reader.next();
                }
            }
            from = page.getNextSequence();
        }
        for (; old != null; old = reader.next()) {
            onUnmatched(old, stream, "is missing here");
        }
    }

    /** The two servers do not expire a message at the same moment. */
    private void onUnmatched(StoredMessage message, ExportPage stream, String problem) {
        StreamConfig config = stream.getInfo().getConfig();
        long ageNanos = TimeUnit.MILLISECONDS.toNanos(System.currentTimeMillis()) - message.getTimeNanos();
        long ttlSeconds =
                config.getAllowMsgTtl() ? TimerHeaders.ttlSecondsIn(HeaderBlock.of(message.getHeaders()), config) : 0;
        boolean isExpired = (ttlSeconds > 0 && ageNanos >= TimeUnit.SECONDS.toNanos(ttlSeconds))
                || (config.getMaxAgeNanos() > 0 && ageNanos >= config.getMaxAgeNanos());
        if ((!isExpired || ttlSeconds == TimerHeaders.NEVER) && !isGeneratedLater(message, stream)) {
            differ("message " + message.getSequence() + " " + problem);
        }
    }

    /** After the move, each server fires the schedules and writes the delete markers on its own. */
    private static boolean isGeneratedLater(StoredMessage message, ExportPage stream) {
        HeaderBlock headers = HeaderBlock.of(message.getHeaders());
        return !stream.getIsStaged()
                && message.getSequence() > stream.getLoadedUntil()
                && (headers.has(TimerHeaders.SCHEDULER) || headers.has(TimerHeaders.MARKER_REASON));
    }

    private void compareConsumers(Collection<ExportedConsumer> there, Map<String, ExportedConsumer> here) {
        for (ExportedConsumer old : there) {
            ExportedConsumer found = here.remove(old.getName());
            if (found == null) {
                onUnmatchedConsumer(old, "is missing here");
                continue;
            }
            consumers++;
            if (!found.getConfig().equals(old.getConfig())) {
                differ("consumer " + old.getName() + " has another configuration");
            } else if (nextOf(found) != nextOf(old)) {
                differ("consumer " + old.getName() + " continues at " + nextOf(found) + " here, and at " + nextOf(old)
                        + " at the old server");
            }
        }
        here.values().forEach(surplus -> onUnmatchedConsumer(surplus, "is only here"));
    }

    private long nextOf(ExportedConsumer consumer) {
        return Math.max(first, LoadLimits.ackFloorOf(consumer) + 1);
    }

    /** An ephemeral consumer may have expired. */
    private void onUnmatchedConsumer(ExportedConsumer consumer, String problem) {
        if (!consumer.getConfig().getDurableName().isEmpty()) {
            differ("consumer " + consumer.getName() + " " + problem);
        }
    }

    private void differ(String sentence) {
        if (differences++ < ImportVerifier.NAMED_MAX) {
            named.add(sentence);
        }
    }
}
