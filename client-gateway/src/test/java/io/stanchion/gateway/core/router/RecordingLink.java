package io.stanchion.gateway.core.router;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.AccountLink;
import io.stanchion.proto.Login;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A link that records what the router sends and announces. */
final class RecordingLink implements LinkPeer, LinkInterestListener {
    static final PublishingClient SENDER = PublishingClient.remote("");

    final AccountLink link;

    /** Each is the subject, followed by the reply, the queue groups and the spoke cluster if it has them. */
    final List<String> sent = new ArrayList<>();

    /** The present weights, by pattern, queue group and spoke cluster. */
    final Map<String, Integer> announced = new HashMap<>();

    int announcements;
    boolean isAccepting = true;
    boolean isWritable = true;
    long roundTripNanos;

    RecordingLink(Account account, HopKind kind, String spokeCluster) {
        link = account.attach(kind, spokeCluster, Login.ANONYMOUS, this);
    }

    static Message message(String subject, @Nullable String reply) {
        return new Message(Subject.of(subject), subject(reply), 0, Unpooled.EMPTY_BUFFER, null, SENDER);
    }

    static @Nullable Subject subject(@Nullable String text) {
        return text == null ? null : Subject.of(text);
    }

    static String describe(Message message) {
        return message.subject() + (message.reply() == null ? "" : " " + message.reply());
    }

    RecordingLink announcing() {
        link.announce((anyPattern, anyGroup) -> true, this);
        return this;
    }

    RecordingLink subscribe(String pattern) {
        return join(pattern, null, 1);
    }

    RecordingLink join(String pattern, @Nullable String group, int weight) {
        link.onInterest(Subject.of(pattern), subject(group), weight);
        return this;
    }

    void publish(String subject, String... groups) {
        link.deliver(
                message(subject, null), null, Stream.of(groups).map(Subject::of).toList(), "");
    }

    void request(String subject, String reply) {
        link.deliver(message(subject, reply), null, List.of(), "");
    }

    @Override
    public boolean accepts(Message message) {
        return isAccepting;
    }

    @Override
    public void send(Message message, List<Subject> queueGroups, String spokeCluster) {
        sent.add(describe(message)
                + (queueGroups.isEmpty() ? "" : " " + queueGroups)
                + (spokeCluster.isEmpty() ? "" : " from " + spokeCluster));
    }

    @Override
    public boolean isWritable() {
        return isWritable;
    }

    @Override
    public boolean hasRoomForResponses() {
        return true;
    }

    @Override
    public long roundTripNanos() {
        return roundTripNanos;
    }

    @Override
    public void onInterest(Subject pattern, @Nullable Subject queueGroup, String spokeCluster, int weight) {
        String key = pattern
                + (queueGroup == null ? "" : " " + queueGroup)
                + (spokeCluster.isEmpty() ? "" : " from " + spokeCluster);
        Integer before = weight == 0 ? announced.remove(key) : announced.put(key, weight);
        assertThat(weight).as("a change of %s", key).isNotEqualTo(before == null ? 0 : before);
        announcements++;
    }
}
