package io.stanchion.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.mqtt.MqttSessionStatus;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.MqttSessionInfo;
import io.stanchion.proto.admin.MqttSessionsRequest;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class MqttSessionCacheTest {
    private final StoredStreams streams = new StoredStreams();
    private long nanos;
    private final MqttSessionCache cache = new MqttSessionCache(streams.inventory(), () -> nanos);

    @Test
    void shouldKeepAListingAndDivideTheNextOneBetweenTheAccounts() throws Exception {
        streams.add("A", MqttSessionStatus.STREAM);
        assertThat(accountsOfSessions()).containsExactly("A", "A", "A", "A");

        streams.add("B", MqttSessionStatus.STREAM);
        assertThat(accountsOfSessions()).containsOnly("A");

        nanos += TimeUnit.SECONDS.toNanos(1);
        assertThat(accountsOfSessions()).containsExactly("A", "A", "B", "B");
    }

    private List<String> accountsOfSessions() throws Exception {
        AdminReply.Builder reply = AdminReply.newBuilder();
        cache.list(MqttSessionsRequest.getDefaultInstance(), reply);
        assertThat(reply.getParagraphs(0)).contains("there may be more");
        return reply.getMqttSessionsList().stream()
                .map(MqttSessionInfo::getAccount)
                .toList();
    }
}
