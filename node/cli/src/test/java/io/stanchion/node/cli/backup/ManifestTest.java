package io.stanchion.node.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.raftsm.store.LogPosition;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class ManifestTest {
    private static final Manifest BACKUP = new Manifest(
            new Manifest.Source("orders", 42, "b", "4711", "0.1.0", true),
            Instant.parse("2026-03-01T12:00:00Z"),
            new LogPosition(3, 99),
            Manifest.Totals.UNKNOWN,
            List.of(new BackupFileEntry("000012.sst", 5, 1_700_000_000_000_000_001L, "ab".repeat(32))));

    @Test
    void shouldReadWhatItHasWritten() throws IOException {
        assertThat(Manifest.parse(BACKUP.text())).isEqualTo(BACKUP);
    }

    @Test
    void shouldNoticeAChangeAnywhere() {
        String text = BACKUP.text();
        for (int i = 0; i < text.length(); i++) {
            String changed = text.substring(0, i) + (char) (text.charAt(i) + 1) + text.substring(i + 1);
            assertThatThrownBy(() -> Manifest.parse(changed)).as(changed).isInstanceOf(IOException.class);
        }
    }

    @Test
    void shouldNoticeAMissingEnd() {
        String text = BACKUP.text();
        for (int i = 0; i < text.length(); i++) {
            String cut = text.substring(0, i);
            assertThatThrownBy(() -> Manifest.parse(cut)).as(cut).isInstanceOf(IOException.class);
        }
    }
}
