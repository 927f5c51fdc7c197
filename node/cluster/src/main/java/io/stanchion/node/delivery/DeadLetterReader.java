package io.stanchion.node.delivery;

import com.google.protobuf.ByteString;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.record.LetterReference;
import io.stanchion.raftsm.store.MessageReader;

/** Rebuilds a deleted message from its dead letter, with the sequence and the timestamp of the original. */
final class DeadLetterReader implements MessageReader.ReferenceSink {
    private final LetterReference letter;
    private final MessageReader.ReferenceSink sink;

    private DeadLetterReader(LetterReference letter, MessageReader.ReferenceSink sink) {
        this.letter = letter;
        this.sink = sink;
    }

    /** Like {@link MessageReader#read}. The sink receives nothing if the letter is deleted too. */
    static void read(MessageReader reader, LetterReference letter, MessageReader.ReferenceSink sink) {
        long sequence = letter.getLetterSequence();
        reader.read(letter.getLettersId(), sequence, sequence, new DeadLetterReader(letter, sink));
    }

    @Override
    public void onMessage(long sequence, long timestampNanos, ByteString record) {
        sink.onMessage(letter.getSequence(), letter.getTimeNanos(), originalOf(record));
    }

    @Override
    public void onLargeMessage(long sequence, long timestampNanos, LargeMessageReference record) {
        sink.onLargeMessage(
                letter.getSequence(),
                letter.getTimeNanos(),
                new LargeMessageReference(record.dataId(), record.dataBytes(), originalOf(record.reply())));
    }

    private ByteString originalOf(ByteString record) {
        return letter.getOfJetStream()
                ? RunRecordCursor.first(new StreamDeadLetter(record, null).toCopy())
                : DeadLetterRecord.originalOf(record);
    }
}
