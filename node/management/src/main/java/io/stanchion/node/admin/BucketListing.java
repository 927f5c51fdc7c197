package io.stanchion.node.admin;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.ByteString;
import io.stanchion.gateway.wire.Json;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.TimerHeaders;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.KeyInfo;
import io.stanchion.proto.admin.KeysRequest;
import io.stanchion.proto.admin.Refused;
import io.stanchion.proto.admin.StoredMessage;
import io.stanchion.raftsm.store.MessageReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * One page of the keys of a bucket, or of the objects of an object store, by name. The index does not order the names of objects, the keys of a
 * mirror, or anything in an encrypted store. There each page scans all subjects, and keeps the first names.
 */
final class BucketListing {
    /** More than a page, because some keys turn out to be deleted. */
    private static final int CANDIDATES_MAX = 1_001;

    private final KeysRequest request;
    private final StoredStream stream;
    private final boolean hasObjects;
    private final Predicate<String> hasText;
    private final NavigableMap<String, Candidate> candidates = new TreeMap<>();

    private record Candidate(ByteString subject, long revisions) {}

    BucketListing(KeysRequest request, StoredStream stream) throws AdminException {
        this.request = request;
        this.stream = stream;
        this.hasObjects = stream.name().startsWith("OBJ_");
        this.hasText = MessageSearch.containing(request.getText());
        if (!hasObjects && !stream.name().startsWith("KV_")) {
            throw new AdminException(
                    Refused.INVALID,
                    "stream " + stream.qualifiedName() + " has no keys; name a stream that begins with KV_ or OBJ_");
        }
    }

    void run(JetStreamView view, MessageReader reader, int count, BooleanSupplier isTimeOver, AdminReply.Builder reply)
            throws AdminException {
        String after = isOrderedBySubject() ? "$KV." + bucket() + "." + request.getAfter() : "";
        reply.setUnfinished(
                !view.forEachSubject(stream.id(), filter(), ByteString.copyFromUtf8(after), isTimeOver, this::offer));
        boolean hasMore = candidates.size() == CANDIDATES_MAX;
        KeyInfo.Builder key = KeyInfo.newBuilder();
        StoredMessageDecoder page =
                new StoredMessageDecoder(reader, 0, hasObjects ? 0 : request.getBytes(), key::setMessage);
        while (!candidates.isEmpty() && reply.getKeysCount() < count && !page.isFull()) {
            Map.Entry<String, Candidate> next = candidates.pollFirstEntry();
            key.clear().setKey(next.getKey()).setRevisions(next.getValue().revisions());
            long sequence = view.lastOf(stream.id(), next.getValue().subject());
            if (sequence != 0) {
                reader.read(stream.id(), sequence, sequence, page);
            }
            key.setDeleted(isDeleted(key.getMessage()));
            if (key.hasMessage() && (request.getDeleted() || !key.getDeleted())) {
                reply.addKeys(key.build());
            }
        }
        reply.setNextKey(hasMore || !candidates.isEmpty() ? key.getKey() : "");
    }

    private boolean isOrderedBySubject() {
        return !hasObjects && !stream.config().hasMirror();
    }

    /** A mirror may have the subjects of another bucket. */
    private String bucket() {
        return stream.config().hasMirror()
                ? "*"
                : stream.name().substring(stream.name().indexOf('_') + 1);
    }

    private SubjectFilter filter() throws AdminException {
        String keys = request.getPattern().isEmpty() ? ">" : request.getPattern();
        return StoredMessageReader.filterOf(hasObjects ? "$O." + bucket() + ".M.>" : "$KV." + bucket() + "." + keys);
    }

    /** Returns whether a later subject may belong on this page. */
    private boolean offer(ByteString subject, long revisions) {
        String name = nameOf(subject.toStringUtf8());
        if (name.compareTo(request.getAfter()) > 0 && hasText.test(name)) {
            candidates.put(name, new Candidate(subject, revisions));
            if (candidates.size() > CANDIDATES_MAX) {
                candidates.pollLastEntry();
            }
        }
        return candidates.size() < CANDIDATES_MAX || !isOrderedBySubject();
    }

    /** The subjects are {@code $KV.bucket.key} and {@code $O.store.M.name}, with the name of an object in Base64. */
    private String nameOf(String subject) {
        if (!hasObjects) {
            return subject.split("\\.", 3)[2];
        }
        String encoded = subject.split("\\.", 4)[3];
        try {
            byte[] name =
                    Base64.getUrlDecoder().decode(encoded.replace('+', '-').replace('/', '_'));
            return new String(name, StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return encoded; // early clients did not encode names
        }
    }

    private boolean isDeleted(StoredMessage last) {
        if (!hasObjects) {
            HeaderBlock headers = HeaderBlock.of(last.getHeaders());
            return TimerHeaders.isMarker(headers)
                    || headers.text("KV-Operation").equals("DEL");
        }
        try (JsonParser json = Json.FACTORY.createParser(last.getData().toStringUtf8())) {
            return json.nextToken() == JsonToken.START_OBJECT
                    && Json.readObject(json).path("deleted").asBoolean();
        } catch (IOException e) {
            return false; // any client can write here, and an operator should see the result
        }
    }
}
