package io.stanchion.raftsm.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.Login;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.record.SessionRecord;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.model.MachineState;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The other rules are in the scenarios. */
final class OpenSessionTest {
    private static final long GREEDY = 1;
    private static final long MODEST = 2;
    private static final long UNKNOWN = 0;

    private static final ByteString CONN_ID = ByteString.copyFromUtf8("connection");

    private final MachineState state = new MemoryStore().restore();
    private int opened;

    private Refusal open(long source) {
        SessionRecord session = SessionRecord.newBuilder()
                .setClientId("client-" + opened++)
                .setSource(source)
                .build();
        return new OpenSession(session, 0)
                .apply(new EntryMetadata(1, 1, 0), state)
                .reply()
                .getRefusal();
    }

    @Test
    void shouldKeepSlotsForOthersWhenOneClientOpensSessionsWithoutEnd() {
        for (int i = 0; i < OpenSession.CROWDED_SESSIONS_MIN; i++) {
            assertThat(open(GREEDY).getCode()).isEqualTo(Refusal.Code.NONE);
        }
        Refusal refusal = open(GREEDY);
        assertThat(refusal.getCode()).isEqualTo(Refusal.Code.TOO_MANY_SESSIONS_OF_SOURCE);
        assertThat(StanErrors.of(refusal)).contains("at least 50000 clients come from this address");
        assertThat(open(MODEST).getCode()).isEqualTo(Refusal.Code.NONE);
        assertThat(open(UNKNOWN).getCode()).isEqualTo(Refusal.Code.NONE);

        for (int i = 0; i < 3; i++) {
            new CloseSession("client-" + i).apply(new EntryMetadata(1, 2, 0), state);
        }
        assertThat(open(GREEDY).getCode()).isEqualTo(Refusal.Code.NONE);
    }

    @Test
    void shouldFindTheOldestSessionWhenSeveralClientsNameTheSameConnectionId() {
        for (String clientId : List.of("zoe", "bob", "eve")) {
            SessionRecord session = SessionRecord.newBuilder()
                    .setClientId(clientId)
                    .setConnId(CONN_ID)
                    .build();
            new OpenSession(session, 0).apply(new EntryMetadata(1, 1, 0), state);
        }
        assertThat(state.session(CONN_ID, Login.ANONYMOUS)).isSameAs(state.session("zoe"));
        new CloseSession("zoe").apply(new EntryMetadata(1, 2, 0), state);
        assertThat(state.session(CONN_ID, Login.ANONYMOUS)).isSameAs(state.session("bob"));
        new CloseSession("eve").apply(new EntryMetadata(1, 3, 0), state);
        new CloseSession("bob").apply(new EntryMetadata(1, 4, 0), state);
        assertThat(state.session(CONN_ID, Login.ANONYMOUS)).isNull();
    }

    @Test
    void shouldTellConnectionIdsWithEqualHashCodesApart() {
        for (String connId : List.of("AaAa", "BBBB", "AaBB")) {
            SessionRecord session = SessionRecord.newBuilder()
                    .setClientId("client of " + connId)
                    .setConnId(ByteString.copyFromUtf8(connId))
                    .build();
            new OpenSession(session, 0).apply(new EntryMetadata(1, 1, 0), state);
        }
        assertThat(state.session(ByteString.copyFromUtf8("BBBB"), Login.ANONYMOUS))
                .isSameAs(state.session("client of BBBB"));
        assertThat(state.session(ByteString.copyFromUtf8("BBAa"), Login.ANONYMOUS))
                .isNull();
    }
}
