package io.stanchion.raftsm.store;

import com.google.protobuf.ByteString;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamConfig.Discard;
import io.stanchion.proto.jetstream.StreamConfig.Retention;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PublishConditions.Rollup;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.raftsm.StreamCommands.Message;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** What a stream without consumers does, one message at a time and with no regard for cost. */
final class StreamModel {
    final TreeMap<Long, Stored> messages = new TreeMap<>();
    private final Map<ByteString, Stored> ids = new HashMap<>();
    StreamConfig config;
    long last;
    private ByteString lastId = ByteString.EMPTY;

    record Stored(long sequence, long timeNanos, Message message, int size) {
        String subject() {
            return message.subject();
        }
    }

    StreamModel(StreamConfig config) {
        this.config = config;
        last = Math.max(0, config.getFirstSeq() - 1);
    }

    static boolean matches(String pattern, String subject) {
        String[] wanted = pattern.split("\\.", -1);
        String[] tokens = subject.split("\\.", -1);
        for (int i = 0; i < wanted.length && i < tokens.length; i++) {
            if (wanted[i].equals(">")) {
                return true;
            } else if (!wanted[i].equals("*") && !wanted[i].equals(tokens[i])) {
                return false;
            }
        }
        return wanted.length == tokens.length;
    }

    List<Stored> matching(List<String> patterns) {
        Map<String, Boolean> known = new HashMap<>();
        return messages.values().stream()
                .filter(stored -> known.computeIfAbsent(
                        stored.subject(), subject -> patterns.stream().anyMatch(pattern -> matches(pattern, subject))))
                .toList();
    }

    private List<Stored> on(String subject) {
        return messages.values().stream()
                .filter(stored -> stored.subject().equals(subject))
                .toList();
    }

    long bytes() {
        return messages.values().stream().mapToLong(Stored::size).sum();
    }

    /** Returns the sequence, the duplicate or the error, as a text. */
    String publish(Message message, long nowNanos) {
        PublishConditions conditions = message.conditions();
        int content = message.headers().length() + message.data().length();
        int size = message.subject().length()
                + content
                + (config.getStorage() == StreamConfig.Storage.MEMORY
                        ? 16
                        : message.headers().isEmpty() ? 30 : 34);
        Stored earlier = ids.get(conditions.getMessageId());
        if (config.getMaxMsgSize() > 0 && content > config.getMaxMsgSize()) {
            return "message size exceeds maximum allowed";
        } else if (earlier != null && nowNanos - earlier.timeNanos < config.getDuplicateWindowNanos()) {
            return "duplicate of " + earlier.sequence;
        }
        String error = checkExpectations(message);
        boolean isKept = config.getRetention() != Retention.INTEREST;
        if (error.isEmpty() && isKept && config.getDiscard() == Discard.NEW) {
            error = checkDiscardNew(message, size);
        }
        if (!error.isEmpty()) {
            return error;
        }
        Stored stored = new Stored(++last, nowNanos, message, size);
        lastId = conditions.getMessageId();
        if (!lastId.isEmpty()) {
            ids.put(lastId, stored);
        }
        if (isKept) {
            store(stored);
        }
        return "sequence " + last;
    }

    private String checkExpectations(Message message) {
        PublishConditions conditions = message.conditions();
        if (conditions.hasExpectedLastSequence() && conditions.getExpectedLastSequence() != last) {
            return "wrong last sequence: " + last;
        }
        if (conditions.hasExpectedLastSubjectSequence()) {
            long actual = lastOf(
                    conditions.getExpectedSubject().isEmpty() ? message.subject() : conditions.getExpectedSubject());
            if (actual != conditions.getExpectedLastSubjectSequence()) {
                return "wrong last sequence: " + actual;
            }
        }
        if (!conditions.getExpectedLastMessageId().isEmpty()
                && !conditions.getExpectedLastMessageId().equals(lastId)) {
            return "wrong last msg ID: " + lastId.toStringUtf8();
        }
        return conditions.getRollup() != Rollup.NONE && !config.getAllowRollup() ? "rollup not permitted" : "";
    }

    long lastOf(String pattern) {
        return matching(List.of(pattern)).stream()
                .mapToLong(Stored::sequence)
                .max()
                .orElse(0);
    }

    private String checkDiscardNew(Message message, int size) {
        List<Stored> same = on(message.subject());
        boolean replaces = config.getMaxMsgsPerSubject() > 0 && same.size() >= config.getMaxMsgsPerSubject();
        if (replaces && config.getDiscardNewPerSubject() && message.conditions().getRollup() == Rollup.NONE) {
            return "maximum messages per subject exceeded";
        } else if (!replaces && config.getMaxMsgs() > 0 && messages.size() >= config.getMaxMsgs()) {
            return "maximum messages exceeded";
        }
        long growth = (long) size - (replaces ? same.get(0).size : 0);
        return config.getMaxBytes() > 0 && growth > 0 && bytes() + growth > config.getMaxBytes()
                ? "maximum bytes exceeded"
                : "";
    }

    private void store(Stored stored) {
        Rollup rollup = stored.message.conditions().getRollup();
        if (rollup != Rollup.NONE) {
            messages.values()
                    .removeIf(old -> rollup == Rollup.ALL || old.subject().equals(stored.subject()));
        }
        messages.put(stored.sequence, stored);
        limitSubject(stored.subject());
        limitTotals();
    }

    private void limitSubject(String subject) {
        if (config.getMaxMsgsPerSubject() > 0) {
            removeAllBut(on(subject), config.getMaxMsgsPerSubject());
        }
    }

    private int removeAllBut(List<Stored> candidates, long keep) {
        int count = (int) Math.max(0, candidates.size() - keep);
        candidates.subList(0, count).forEach(stored -> messages.remove(stored.sequence));
        return count;
    }

    private void limitTotals() {
        if (config.getDiscard() == Discard.NEW) {
            return;
        }
        while ((config.getMaxMsgs() > 0 && messages.size() > config.getMaxMsgs())
                || (config.getMaxBytes() > 0 && bytes() > config.getMaxBytes())) {
            messages.pollFirstEntry();
        }
    }

    void expire(long nowNanos) {
        messages.values()
                .removeIf(stored ->
                        config.getMaxAgeNanos() > 0 && nowNanos - stored.timeNanos >= config.getMaxAgeNanos());
    }

    void update(StreamConfig wanted, long nowNanos) {
        ids.values().removeIf(stored -> nowNanos - stored.timeNanos >= config.getDuplicateWindowNanos());
        config = wanted;
        expire(nowNanos);
        if (config.getRetention() == Retention.INTEREST) {
            messages.clear();
        }
        messages.values().stream().map(Stored::subject).distinct().toList().forEach(this::limitSubject);
        limitTotals();
    }

    int purge(PurgeProto.Builder purge) {
        if (purge.getMaySkip() && purge.getFilter().matches(">?")) {
            last = Math.max(last, purge.getSequence() - 1);
        }
        return removeAllBut(
                matching(List.of(purge.getFilter().isEmpty() ? ">" : purge.getFilter())).stream()
                        .filter(stored -> purge.getSequence() == 0 || stored.sequence < purge.getSequence())
                        .toList(),
                purge.getKeep());
    }
}
