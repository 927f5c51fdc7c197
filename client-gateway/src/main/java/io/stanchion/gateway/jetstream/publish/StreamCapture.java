package io.stanchion.gateway.jetstream.publish;

/**
 * Takes the messages on the subjects of one stream to the log; there may be a hundred thousand a second. Runs on the thread of the publisher.
 * Thread-safe.
 */
public final class StreamCapture implements Subscriber {
    /** The message that this thread has passed to a stream last. */
    private static final FastThreadLocal<Message[]> LATEST = new FastThreadLocal<>();

    private final PublishContext context;
    private final StreamCommand command;
    private final String fullName;
    private final PubAcks acks;
    private volatile boolean noAck;

    public StreamCapture(PublishContext context, String name) {
        this.context = context;
        this.command = StreamCommand.newBuilder().setAccount(context.account()).setName(name).build();
        this.fullName = context.account() + "/" + name;
        this.acks = new PubAcks(name, context.domain());
    }

    public void configure(StreamConfig config) {
        noAck = config.getNoAck();
    }

    PublishContext context() {
        return context;
    }

    StreamCommand command() {
        return command;
    }

    String fullName() {
        return fullName;
    }

    PubAcks acks() {
        return acks;
    }

    @Override
    public boolean deliver(Message message) {
        Subject subject = message.subject();
        if (SubjectAccess.isInternal(subject) || context.router().streaming().isRequest(subject)) {
            return false;
        }
        ReplyAddress ackTo = noAck ? null : ReplyAddress.of(message);
        try {
            PublishConditions.Builder conditions = message.headerBytes() == 0 ? null : PublishHeaders.read(message, command.getName());
            int dataBytes = message.content().readableBytes() - message.headerBytes();
            ApiException.refuseIf(
                    dataBytes > LargeRecord.INLINE_BYTES_MAX
                            && (dataBytes > LargeRecord.DATA_BYTES_MAX || !LargeMessageMemory.problem(dataBytes).isEmpty()),
                    JetStreamError.MESSAGE_TOO_LARGE);
            new PendingMessage(this, message, ackTo, conditions).submit();
        } catch (ApiException e) {
            if (ackTo != null) {
                context.responses().send(ackTo, acks.refused(e.error()));
            }
        }
        return true;
    }
}
