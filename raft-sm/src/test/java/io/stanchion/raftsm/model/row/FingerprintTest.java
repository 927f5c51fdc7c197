package io.stanchion.raftsm.model.row;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import java.util.List;
import org.junit.jupiter.api.Test;

class FingerprintTest {
    @Test
    void shouldTellEqualChangesOfTwoRowsFromNone() {
        Fingerprint fingerprint = new Fingerprint();
        ByteString old = ByteString.copyFromUtf8("0000");
        ByteString changed = ByteString.copyFromUtf8("0100");
        long sum = 0;
        for (ByteString key : List.of(ByteString.copyFromUtf8("k1"), ByteString.copyFromUtf8("k2"))) {
            sum ^= fingerprint.of(ChangeSet.Table.SESSIONS, key, old)
                    ^ fingerprint.of(ChangeSet.Table.SESSIONS, key, changed);
        }

        assertThat(sum).isNotZero();
    }
}
