package io.stanchion.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The database behind the log fails while a publish is under way. */
class StoreOutageTest extends LogFixture {
    private boolean isDown;

    @BeforeEach
    void useDatabase() {
        log.append(ReplicatedLog.NO_CHANNEL, Commands.openSession("me"), reply -> {});
        turn();
        leader.open().get(0).applyAndAnswer();
        turn();
        log.constrainBy(new StoreAdmissionPolicy() {
            @Override
            public Refusal.Code publishRefusal() {
                return isDown ? Refusal.Code.DATABASE_UNAVAILABLE : Refusal.Code.NONE;
            }

            @Override
            public Refusal.Code refusalOf(String channel, long recordBytes) {
                return Refusal.Code.NONE;
            }

            @Override
            public Refusal.Code refusalOf(CommandProto command) {
                return Refusal.Code.NONE;
            }
        });
    }

    private TestPublication publishIntoOutage(int seconds) {
        TestPublication underWay = publish("a");
        turn();
        isDown = true;
        now += seconds * SECOND;
        turn();
        return underWay;
    }

    private void endOutage() {
        isDown = false;
        leader.open().get(0).applyAndAnswer();
        turn();
    }

    @Test
    void shouldAcknowledgeAfterAShortOutage() {
        TestPublication underWay = publishIntoOutage(24);
        assertThat(underWay.answers).isEmpty();

        endOutage();
        assertThat(underWay.answers).containsExactly(TestPublication.STORED);
    }

    @Test
    void shouldAnswerOnceThatTheOutcomeIsOpenBeforeTheClientTimesOut() {
        TestPublication underWay = publishIntoOutage(26);
        turn();
        assertThat(underWay.answers).singleElement().asString().contains("unavailable", "may be stored");

        endOutage();
        assertThat(underWay.answers).hasSize(1);
        assertThat(log.bufferedBytes()).isZero();
    }
}
