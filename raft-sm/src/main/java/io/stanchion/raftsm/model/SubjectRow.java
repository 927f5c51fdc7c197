package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import io.stanchion.raftsm.model.row.IndexKey;
import io.stanchion.raftsm.model.row.IndexRow;
import io.stanchion.raftsm.model.row.IndexRowReader;
import io.stanchion.raftsm.model.row.IndexRowWriter;
import io.stanchion.raftsm.model.row.IndexSpace;
import io.stanchion.raftsm.model.row.SequenceList;
import io.stanchion.raftsm.model.row.StreamRowCache;
import java.util.ArrayList;
import java.util.List;

/** A subject with messages in the index. The row is deleted with the last of them. */
final class SubjectRow extends IndexRow {
    private static final char KIND = 's';

    /** The tokens of a subject beyond this number do not narrow a scan. With encryption, each costs a hash. */
    private static final int PREFIX_TOKENS_MAX = 6;

    final ByteString subject;

    /** Stands for the subject in the keys of its {@link PostingLists}: the sequence of the message that has created this row. */
    final long id;

    /** Both include the messages of {@link PurgedRuns}. */
    long messages;

    long last;

    /** An unfinished roll-up removes the messages below this sequence. */
    long keepFrom;

    /** The message whose schedule has not ended; 0 if there is none. */
    long schedule;

    /** The newest postings; never empty. */
    SequenceList runs = new SequenceList();

    /** The bound of the oldest page of postings; 0 if {@link #runs} has all of them. */
    long firstPage;

    SubjectRow(IndexSpace space, IndexKey key, ByteString subject, long id) {
        super(space, key);
        this.subject = subject;
        this.id = id;
    }

    SubjectRow(IndexSpace space, IndexKey key, IndexRowReader value) {
        this(space, key, value.name(), value.number());
        messages = value.number();
        last = value.number();
        keepFrom = value.number();
        schedule = value.number();
        firstPage = value.number();
        runs = new SequenceList(value);
    }

    static IndexKey key(StreamRowCache index, IndexSpace space, ByteString subject) {
        if (!index.hashesNames()) {
            return IndexKey.of(space, KIND, subject);
        }
        List<ByteString> parts = new ArrayList<>();
        int end = addTokens(index, subject, parts);
        parts.add(index.keyOf(subject, end, subject.size()));
        return IndexKey.of(space, KIND, ByteString.copyFrom(parts));
    }

    /** How the keys of all subjects with this prefix begin. The prefix consists of whole tokens, each with its dot. */
    static IndexKey prefixKey(StreamRowCache index, IndexSpace space, ByteString prefix) {
        List<ByteString> parts = new ArrayList<>();
        addTokens(index, prefix, parts);
        return IndexKey.of(space, KIND, ByteString.copyFrom(parts));
    }

    /** Whether the keys of the subjects with this prefix are adjacent if their next tokens are equal. */
    static boolean ordersTokenAfter(ByteString prefix) {
        int tokens = 0;
        for (int i = 0; i < prefix.size(); i++) {
            tokens += prefix.byteAt(i) == '.' ? 1 : 0;
        }
        return tokens < PREFIX_TOKENS_MAX;
    }

    /** Adds a part for each token that ends with a dot, and returns where the rest begins. */
    private static int addTokens(StreamRowCache index, ByteString name, List<ByteString> parts) {
        int start = 0;
        for (int i = 0; i < name.size() && parts.size() < PREFIX_TOKENS_MAX; i++) {
            if (name.byteAt(i) == '.') {
                parts.add(index.keyOf(name, start, i + 1));
                start = i + 1;
            }
        }
        return start;
    }

    @Override
    protected void encode(IndexRowWriter value) {
        value.name(subject).number(id).number(messages).number(last).number(keepFrom);
        value.number(schedule).number(firstPage);
        runs.encode(value);
    }

    @Override
    protected int heapBytes() {
        return 104 + subject.size() + runs.heapBytes();
    }
}
