package io.stanchion.node.raft;

import com.google.protobuf.ByteString;
import io.stanchion.gateway.service.ChannelPublication;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.stan.MsgProto;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** A message that remembers what became of it. */
public final class TestPublication implements ChannelPublication {
    public static final String STORED = "stored";

    /** {@link #STORED} or the refusal; one of them, if all is well. */
    public final List<String> answers = new CopyOnWriteArrayList<>();

    private final String channel;
    private final String clientId;
    private final byte[] record;
    private final Runnable onAnswer;
    private long connectedNanos;

    public TestPublication(String channel, String clientId, String text) {
        this(channel, clientId, text, () -> {});
    }

    public TestPublication(String channel, String clientId, String text, Runnable onAnswer) {
        this.channel = channel;
        this.clientId = clientId;
        this.onAnswer = onAnswer;
        record = MsgProto.newBuilder()
                .setData(ByteString.copyFromUtf8(text))
                .build()
                .toByteArray();
    }

    @Override
    public String channel() {
        return channel;
    }

    @Override
    public String restrictedUser() {
        return "";
    }

    @Override
    public ByteString connId() {
        return ByteString.EMPTY;
    }

    @Override
    public String clientId() {
        return clientId;
    }

    @Override
    public String publisher() {
        return clientId;
    }

    @Override
    public long connectedNanos() {
        return connectedNanos;
    }

    @Override
    public long linkEpoch() {
        return 0;
    }

    @Override
    public int instance() {
        return 1;
    }

    /** Sets when the connection of the publisher was accepted. */
    TestPublication connectedAt(long nanos) {
        connectedNanos = nanos;
        return this;
    }

    @Override
    public int recordBytes() {
        return record.length;
    }

    @Override
    public int answerBytes() {
        return 0;
    }

    @Override
    public void writeRecord(byte[] target, int offset) {
        System.arraycopy(record, 0, target, offset, record.length);
    }

    @Override
    public void onStored() {
        answers.add(STORED);
        onAnswer.run();
    }

    @Override
    public void onRefused(Refusal reason) {
        answers.add(StanErrors.of(reason));
        onAnswer.run();
    }
}
