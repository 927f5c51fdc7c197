package io.stanchion.gateway.core;

import io.netty.buffer.Unpooled;
import io.stanchion.proto.AuthorizedRecipient;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Several messages that a leader delivers to one subscriber, concatenated in one array. Those of NATS Streaming have neither reply subjects nor
 * headers; for those of JetStream see {@link JetStreamPageFormat}. A page is routed, sent to another node and written to the client as a whole, so a small message costs little more than its
 * bytes. Immutable.
 *
 * <p>A page can also hold plain messages that have come from another node. It then has a sender and no term, and goes only to local clients.
 */
public final class MessagePage {
    private final Subject subject;
    private final byte[] bytes;
    private final int[] ends;
    private final @Nullable Term term;
    private final @Nullable PublishingClient sender;
    private final @Nullable AuthorizedRecipient recipient;

    /**
     * Takes ownership of the arrays: the caller must not change them afterwards.
     *
     * @param ends where each message ends in {@code bytes}; the first one begins at 0
     * @param term the term of the leader
     * @param recipient as in {@link Message}
     */
    public MessagePage(Subject subject, byte[] bytes, int[] ends, Term term, @Nullable AuthorizedRecipient recipient) {
        this(subject, bytes, ends, term, null, recipient);
    }

    /** Plain messages without reply subjects and headers. */
    public MessagePage(Subject subject, byte[] bytes, int[] ends, PublishingClient sender) {
        this(subject, bytes, ends, null, sender, null);
    }

    private MessagePage(
            Subject subject,
            byte[] bytes,
            int[] ends,
            @Nullable Term term,
            @Nullable PublishingClient sender,
            @Nullable AuthorizedRecipient recipient) {
        this.sender = sender;
        this.subject = subject;
        this.bytes = bytes;
        this.ends = ends;
        this.term = term;
        this.recipient = recipient;
    }

    /** The same messages with another subject. */
    public MessagePage withSubject(Subject other) {
        return new MessagePage(other, bytes, ends, term, sender, recipient);
    }

    public Subject subject() {
        return subject;
    }

    public boolean isPlain() {
        return term == null;
    }

    public Term term() {
        return Objects.requireNonNull(term, "plain messages have no term");
    }

    public @Nullable AuthorizedRecipient recipient() {
        return recipient;
    }

    public boolean isOfJetStream() {
        return recipient != null && !recipient.isOfStreaming();
    }

    /** Whether a client can get all messages, see {@link Message#hasEncodableSubjects}. */
    public boolean hasEncodableSubjects() {
        return isOfJetStream() ? JetStreamPageFormat.hasEncodableSubjects(this) : subject.isOneArgument();
    }

    public int count() {
        return ends.length;
    }

    /** Total length of all messages, in bytes. */
    public int length() {
        return start(ends.length);
    }

    /** The offset in {@link #array} at which a message begins. The index is from 0 to {@link #count}, which gives the total length. */
    public int start(int index) {
        return index == 0 ? 0 : ends[index - 1];
    }

    /** The offset in {@link #array} after the last byte of a message. The index is from 0 to {@code count() - 1}. */
    public int end(int index) {
        return ends[index];
    }

    /** The concatenated messages. Must not be changed. The array may have unused bytes at its end. */
    public byte[] array() {
        return bytes;
    }

    /** The message at an index from 0 to {@code count() - 1}. It shares the array of this page, and needs no release. */
    public Message message(int index) {
        if (isOfJetStream()) {
            return JetStreamPageFormat.message(this, index);
        }
        int start = start(index);
        return new Message(
                subject, null, 0, Unpooled.wrappedBuffer(bytes, start, ends[index] - start), term, sender, recipient);
    }

    /** For receivers that take one message at a time. */
    public void forEach(Consumer<Message> receiver) {
        for (int i = 0; i < ends.length; i++) {
            receiver.accept(message(i));
        }
    }

    /** Like {@link #forEach}. Returns whether the receiver has taken all messages. */
    public boolean offerEach(Predicate<Message> receiver) {
        boolean isTaken = true;
        for (int i = 0; i < ends.length; i++) {
            isTaken &= receiver.test(message(i));
        }
        return isTaken;
    }
}
