package io.stanchion.node.admin;

import io.stanchion.gateway.jetstream.JetStreamAdminClient;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.KeysRequest;
import io.stanchion.proto.admin.PeekRequest;
import io.stanchion.proto.admin.Refused;
import io.stanchion.proto.admin.SearchRequest;
import io.stanchion.raftsm.model.view.ChannelStatus;
import io.stanchion.raftsm.model.view.ReplicaView;
import io.stanchion.raftsm.store.MessageReader;
import io.stanchion.raftsm.store.WaitingReader;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Reads stored messages for operators, from this node's replica. Changes no position of any consumer. */
public final class StoredMessageReader {
    private static final int COUNT = 10;
    private static final int COUNT_MAX = 1_000;
    private static final int RANGE_MESSAGES_MAX = 256;
    private static final int TEXT_CHARS_MAX = 256;
    private static final long SEARCH_MILLIS_MAX = 250;
    private static final long KEYS_MILLIS_MAX = 2_000;
    private static final long WAIT_MILLIS_MAX = 5_000;
    private static final long POLL_MILLIS = 50;
    private static final long FETCH_MILLIS_MAX = 3_000;

    private final ReplicaView replica;
    private final StreamQueries streams;
    private final JetStreamView jetStream;
    private final MessageReader stored;

    /** Two requests may wait for object storage. The other threads for operators stay free. */
    private final Semaphore fetches = new Semaphore(2);

    public StoredMessageReader(ReplicaView replica, StreamInventory streams, MessageReader reader) {
        this.replica = replica;
        this.streams = new StreamQueries(streams);
        this.jetStream = streams.view();
        this.stored = reader;
    }

    /** A reader for one request. */
    MessageReader newReader() {
        BooleanSupplier isTimeOver = timeLimit(FETCH_MILLIS_MAX);
        return new WaitingReader(stored, miss -> {
            if (isTimeOver.getAsBoolean() || !fetches.tryAcquire()) {
                miss.fetch("", this, () -> {}); // for the next attempt
                return false;
            }
            try {
                return miss.awaitUnlessFailing("", this);
            } finally {
                fetches.release();
            }
        });
    }

    /** Adds the messages that are asked for to a reply. Waits for the first one if the request says so. */
    void read(PeekRequest request, AdminReply.Builder reply) throws AdminException, InterruptedException {
        long end =
                System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(Math.min(request.getWaitMillis(), WAIT_MILLIS_MAX));
        while (!tryRead(request, reply) && System.nanoTime() - end < 0) {
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        }
    }

    /** Returns false if the first message may be still to come. A channel hides a stream of the same name. */
    private boolean tryRead(PeekRequest request, AdminReply.Builder reply) throws AdminException {
        int count = request.hasCount() ? Math.min(request.getCount(), COUNT_MAX) : COUNT;
        ChannelStatus channel = replica.channel(request.getChannel());
        MessageReader reader = newReader();
        StoredMessageDecoder page =
                new StoredMessageDecoder(reader, request.getOffset(), request.getBytes(), reply::addMessages);
        if (channel != null) {
            refuseView(channel);
            reply.setLastSequence(channel.last()).setChannelId(channel.id());
            long from = request.getFrom() == 0
                    ? channel.deleted().firstOfLastAbsent(channel.last(), count)
                    : request.getFrom();
            read(reader, channel.id(), Math.max(from, channel.first()), channel.last(), count, page);
            return channel.last() >= channel.deleted().nextAbsent(request.getFrom());
        } else if (!streams.exists(request.getChannel())) {
            return false;
        }
        StoredStream stream = streams.findOne(request.getChannel());
        reply.setLastSequence(stream.state().getLastSeq()).setChannelId(stream.id());
        List<Long> sequences = jetStream.sequences(stream.id(), request.getFrom(), count);
        // The store may still have deleted messages, so only consecutive sequences are read together.
        for (int start = 0, end = 1; end <= sequences.size(); end++) {
            if (end == sequences.size() || sequences.get(end) > sequences.get(end - 1) + 1) {
                read(reader, stream.id(), sequences.get(start), sequences.get(end - 1), count, page);
                start = end;
            }
        }
        return !sequences.isEmpty() || request.getFrom() == 0;
    }

    /** A seek for each message would be slow. The ranges grow, so that little is read needlessly if the messages are large. */
    private static void read(
            MessageReader reader, long channelId, long first, long last, int count, StoredMessageDecoder page) {
        long next = first;
        for (int range = 1;
                next <= last && page.messages() < count && !page.isFull();
                range = Math.min(2 * range, RANGE_MESSAGES_MAX)) {
            long until = Math.min(last, next + Math.min(range, count - page.messages()) - 1);
            reader.read(channelId, next, until, page);
            next = until + 1;
        }
    }

    void search(SearchRequest request, AdminReply.Builder reply) throws AdminException {
        checkText(request.getText());
        new MessageSearch(request, sourceOf(request), newReader())
                .run(countOf(request.getCount()), timeLimit(SEARCH_MILLIS_MAX), reply);
    }

    void listKeys(KeysRequest request, AdminReply.Builder reply) throws AdminException {
        checkText(request.getText());
        new BucketListing(request, streams.findOne(request.getStream()))
                .run(jetStream, newReader(), countOf(request.getCount()), timeLimit(KEYS_MILLIS_MAX), reply);
    }

    private MessageSource sourceOf(SearchRequest request) throws AdminException {
        if (request.getChannel().isEmpty()) {
            return new MessageSource.OfStream(
                    streams.findOne(request.getStream()), filterOf(request.getSubject()), jetStream);
        } else if (!request.getStream().isEmpty() || !request.getSubject().isEmpty()) {
            throw new AdminException(Refused.INVALID, "a search in a channel takes neither a stream nor a subject");
        }
        ChannelStatus channel = replica.channel(request.getChannel());
        if (channel == null) {
            throw NameSuggestions.unknownChannel(replica, request.getChannel());
        }
        refuseView(channel);
        return new MessageSource.OfChannel(channel, stored);
    }

    private static void refuseView(ChannelStatus channel) throws AdminException {
        if (!channel.viewedStream().isEmpty()) {
            throw new AdminException(
                    Refused.INVALID,
                    "channel " + channel.name() + " is a view of the JetStream stream " + channel.viewedStream()
                            + "; peek into that stream instead");
        }
    }

    private static void checkText(String text) throws AdminException {
        if (text.length() > TEXT_CHARS_MAX) {
            throw new AdminException(Refused.INVALID, "search for at most " + TEXT_CHARS_MAX + " characters");
        }
    }

    /** @param pattern empty for all subjects */
    static SubjectFilter filterOf(String pattern) throws AdminException {
        if (!pattern.isEmpty() && !JetStreamAdminClient.isPattern(pattern)) {
            throw new AdminException(
                    Refused.INVALID,
                    "\"" + pattern + "\" is no subject: write words between dots, * for one word, and > for the rest");
        }
        return SubjectFilter.of(pattern);
    }

    private static int countOf(int asked) {
        return asked <= 0 ? COUNT : Math.min(asked, COUNT_MAX);
    }

    private static BooleanSupplier timeLimit(long millis) {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        return () -> System.nanoTime() - end > 0;
    }
}
