package io.stanchion.node.admin;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.stanchion.gateway.jetstream.JetStreamAdminClient;
import io.stanchion.gateway.wire.Json;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.PatternOverlapIndex;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.admin.CreateStreamRequest;
import io.stanchion.proto.admin.EditStreamRequest;
import io.stanchion.proto.admin.PublishStreamRequest;
import io.stanchion.proto.admin.Refused;
import io.stanchion.proto.admin.SkipConsumerRequest;
import io.stanchion.proto.jetstream.ConsumerAck;
import io.stanchion.proto.jetstream.ConsumerQuery;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.LeaderReply;
import io.stanchion.proto.jetstream.LeaderRequest;
import io.stanchion.proto.jetstream.Query;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The admin operations that take the path of a client's request, so that the same rules apply. Unlike {@link StreamCommands}, they need JetStream
 * to be on. Thread-safe; the methods block.
 */
final class StreamRequests {
    private static final long ANSWER_SECONDS = 10;
    private static final int OVERLAP_CODE = JetStreamError.SUBJECTS_OVERLAP.code();
    private static final Pattern KEY_MARKER = Pattern.compile("(?dm)^KV-Operation:\\s*(DEL|PURGE)\\s*$");
    private static final Pattern HEADER = Pattern.compile("[!-9;-~]+:[^\r\n]*");
    private static final String NO_ANSWER =
            "the cluster did not answer, and may still do it; \"stanchion cluster status\" shows which nodes are missing";

    private final StreamQueries queries;
    private final JetStreamView view;

    StreamRequests(StreamInventory inventory) {
        this.queries = new StreamQueries(inventory);
        this.view = inventory.view();
    }

    /** The configuration of a stream, in the JSON of the JetStream API. */
    String config(String name) throws AdminException, InterruptedException {
        return Json.encode(configOf(queries.findOne(name)));
    }

    private ObjectNode configOf(StoredStream stream) throws AdminException, InterruptedException {
        return (ObjectNode) call(stream.account(), "INFO", stream.name(), "").required("config");
    }

    String create(CreateStreamRequest request) throws AdminException, InterruptedException {
        ObjectNode config = parse(request.getConfig());
        String name = config.path("name").asText();
        if (!JetStreamAdminClient.isStreamName(name)) {
            throw new AdminException(
                    Refused.INVALID, "a stream needs a name without blanks, and without the characters . * > / \\");
        }
        String account = request.getAccount().isEmpty() ? onlyAccount() : request.getAccount();
        boolean existed = view.stream(account, name) != null;
        call(account, "CREATE", name, Json.encode(config));
        String title = "stream " + StoredStream.qualifiedName(account, name);
        return existed ? title + " existed already, so nothing was changed" : "created " + title;
    }

    private String onlyAccount() throws AdminException {
        Set<String> accounts = view.accounts().keySet();
        if (accounts.size() != 1) {
            throw new AdminException(
                    Refused.INVALID, accounts.size() + " accounts have JetStream; name the account of the stream");
        }
        return accounts.iterator().next();
    }

    String edit(EditStreamRequest request) throws AdminException, InterruptedException {
        ObjectNode changes = parse(request.getConfig());
        List<String> fields = new ArrayList<>(request.getRemoveList());
        changes.fieldNames().forEachRemaining(fields::add);
        if (fields.isEmpty()) {
            throw new AdminException(Refused.INVALID, "specify the settings to change");
        }
        StoredStream stream = queries.findOne(request.getStream(), request.getStreamId());
        ObjectNode before = configOf(stream);
        ObjectNode config = before.deepCopy().remove(request.getRemoveList());
        config.setAll(changes);
        JsonNode after = call(stream.account(), "UPDATE", stream.name(), Json.encode(config))
                .path("config");
        // The API ignores a setting that it does not know.
        List<String> same = fields.stream()
                .filter(field -> before.path(field).equals(after.path(field)))
                .toList();
        fields.removeAll(same);
        return "changed " + (fields.isEmpty() ? "no setting" : HumanFormat.list(fields)) + " of stream "
                + stream.qualifiedName() + (same.isEmpty() ? "" : "; unknown, or as before: " + HumanFormat.list(same));
    }

    String publish(PublishStreamRequest request) throws AdminException, InterruptedException {
        StoredStream stream = queries.findOne(request.getStream(), request.getStreamId());
        String title = "stream " + stream.qualifiedName();
        String subject = request.getSubject();
        checkSubject(subject, stream);
        if (request.getSerializedSize() > LargeMessageReference.INLINE_BYTES_MAX) {
            throw new AdminException(Refused.INVALID, "the message has more than 1 MB; publish it with a client");
        }
        ByteString data = request.getPayload().concat(request.getTextBytes());
        CompletableFuture<String> response =
                clientOf(stream.account()).publish(stream.name(), subject, headerBlock(request.getHeadersList()), data);
        if (stream.config().getNoAck() && response.cancel(false)) {
            return "sent a message on " + subject + " to " + title + ", which has no_ack and confirms nothing";
        }
        String answer = await(response);
        if (answer.isEmpty()) {
            throw new AdminException(Refused.INVALID, title + " does not take messages on " + subject);
        }
        ObjectNode ack = successOf(title, answer);
        String message = "message " + ack.path("seq").asLong();
        return ack.path("duplicate").asBoolean()
                ? message + " of " + title + " has the same Nats-Msg-Id, so nothing was stored"
                : removalOfKey(request, stream) + "published " + message + " on " + subject + " to " + title;
    }

    /** A key is deleted by publishing a marker. Empty for other messages. */
    private static String removalOfKey(PublishStreamRequest request, StoredStream stream) {
        String[] tokens = request.getSubject().split("\\.", 3);
        Matcher marker = KEY_MARKER.matcher(String.join("\n", request.getHeadersList()));
        if (StreamKind.of(stream) != StreamKind.BUCKET || tokens.length < 3 || !marker.find()) {
            return "";
        }
        return (marker.group(1).equals("DEL") ? "deleted" : "purged") + " key " + tokens[2] + " of bucket " + tokens[1]
                + ": ";
    }

    private static void checkSubject(String subject, StoredStream stream) throws AdminException {
        List<String> own = stream.config().getSubjectsList();
        ByteString bytes = ByteString.copyFromUtf8(subject);
        if (!JetStreamAdminClient.isPattern(subject) || !SubjectFilter.isLiteral(bytes)) {
            throw new AdminException(
                    Refused.INVALID,
                    "\"" + subject + "\" is no subject; write words between dots, without blanks or wildcards");
        } else if (own.isEmpty() || !SubjectFilter.of(own).matches(bytes)) {
            throw new AdminException(
                    Refused.INVALID,
                    "stream " + stream.qualifiedName() + " does not listen on " + subject
                            + (own.isEmpty() ? "; publish to its origin" : "; use a subject such as " + own.get(0)));
        }
    }

    private static ByteString headerBlock(List<String> lines) throws AdminException {
        if (!lines.stream().allMatch(HEADER.asMatchPredicate())) {
            throw new AdminException(Refused.INVALID, "write each header on one line, as Name: value");
        }
        return ByteString.copyFromUtf8(lines.isEmpty() ? "" : "NATS/1.0\r\n" + String.join("\r\n", lines) + "\r\n\r\n");
    }

    /** Terminates the delivery of a message, as a client does with {@code +TERM}. */
    String skip(SkipConsumerRequest request) throws AdminException, InterruptedException {
        StoredStream stream = queries.findOne(request.getStream(), request.getStreamId());
        String title = "consumer " + request.getName() + " of stream " + stream.qualifiedName();
        long sequence = request.getSequence();
        if (sequence <= 0
                || sequence
                        > queries.consumerOf(stream, request.getName())
                                .info()
                                .getDelivered()
                                .getStreamSeq()) {
            throw new AdminException(
                    Refused.INVALID, title + " has not delivered message " + sequence + "; move the consumer instead");
        }
        Query.Builder check = Query.newBuilder()
                .setStream(stream.name())
                .setConsumerInfo(
                        ConsumerQuery.newBuilder().setName(request.getName()).setSequence(sequence));
        if (askLeader(stream, LeaderRequest.newBuilder().setRead(check))
                .getRead()
                .getSettled()) {
            return nothingToSkip(title, sequence);
        }
        ConsumerRequest.Builder term = ConsumerRequest.newBuilder()
                .setStream(stream.name())
                .setConsumer(request.getName())
                .addAcks(ConsumerAck.newBuilder()
                        .setKind(ConsumerAck.Kind.TERM)
                        .setStreamSeq(sequence)
                        .setSkip(true)
                        .setReason("skipped by an operator"));
        LeaderReply reply = askLeader(stream, LeaderRequest.newBuilder().setConsumer(term));
        if (reply.getConsumer().getNoResponders() || reply.getConsumer().getDeliveredUntil() < sequence) {
            throw new AdminException(Refused.OTHER, title + " has not accepted the ack; move the consumer instead");
        }
        return "skipped message " + sequence + " for " + title;
    }

    static String nothingToSkip(String consumer, long sequence) {
        return consumer + " does not wait for an ack of message " + sequence + " any more, so nothing was changed";
    }

    private LeaderReply askLeader(StoredStream stream, LeaderRequest.Builder request)
            throws AdminException, InterruptedException {
        CompletableFuture<LeaderReply> answer = new CompletableFuture<>();
        view.leader().call(request.setAccount(stream.account()).build(), () -> !answer.isDone(), answer::complete);
        LeaderReply reply = await(answer);
        if (reply.getFailure() != LeaderReply.Failure.NONE) {
            throw new AdminException(Refused.UNAVAILABLE, NO_ANSWER);
        }
        return reply;
    }

    private ObjectNode call(String account, String verb, String stream, String json)
            throws AdminException, InterruptedException {
        String response = await(clientOf(account).request("STREAM." + verb + "." + stream, json));
        String title = "stream " + StoredStream.qualifiedName(account, stream);
        if (parse(response).at("/error/err_code").asInt() == OVERLAP_CODE) {
            refuseOverlap(title, account, stream, parse(json));
        }
        return successOf(title, response);
    }

    /** The error of the API names no stream. Returns if this replica does not have the other stream yet, or the search takes too long. */
    private void refuseOverlap(String title, String account, String name, ObjectNode config) throws AdminException {
        List<String> wanted = new ArrayList<>();
        config.path("subjects").forEach(subject -> wanted.add(subject.asText()));
        PatternOverlapIndex index = PatternOverlapIndex.of(wanted.isEmpty() ? List.of(name) : wanted);
        for (StoredStream other : view.streams()) {
            if (!other.account().equals(account) || other.name().equals(name)) {
                continue;
            }
            for (String taken : other.config().getSubjectsList()) {
                if (!index.isExhausted() && !index.findOverlap(taken).isEmpty()) {
                    throw new AdminException(
                            Refused.OTHER,
                            title + ": its subjects overlap with " + taken + " of stream " + other.qualifiedName()
                                    + "; choose other subjects, or edit that stream");
                }
            }
        }
    }

    private JetStreamAdminClient clientOf(String account) throws AdminException {
        return view.clientOf(account)
                .orElseThrow(() -> new AdminException(
                        Refused.UNAVAILABLE,
                        "this node does not serve JetStream in account " + account
                                + "; check the name, and turn JetStream on for the account"));
    }

    private static ObjectNode successOf(String title, String json) throws AdminException {
        ObjectNode response = parse(json);
        if (response.has("error")) {
            throw new AdminException(
                    Refused.OTHER,
                    title + ": " + response.at("/error/description").asText());
        }
        return response;
    }

    private static ObjectNode parse(String text) throws AdminException {
        try (JsonParser json = Json.FACTORY.createParser(text.isEmpty() ? "{}" : text)) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                throw new AdminException(Refused.INVALID, "config must be a JSON object");
            }
            return Json.readObject(json);
        } catch (IOException e) {
            throw new AdminException(Refused.INVALID, "config must be a JSON object: " + e.getMessage());
        }
    }

    private static <T> T await(CompletableFuture<T> answer) throws AdminException, InterruptedException {
        try {
            return answer.get(ANSWER_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IllegalStateException(e);
        } catch (TimeoutException e) {
            throw new AdminException(Refused.UNAVAILABLE, NO_ANSWER);
        } finally {
            answer.cancel(false);
        }
    }
}
