package io.stanchion.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class QuarantineDirectoryTest {
    private static final List<String> PARTS = List.of("raft", "db");
    private static final Instant NOON = Instant.parse("2026-03-01T12:00:00Z");

    @TempDir
    private Path root;

    @Test
    void shouldKeepWhatWasNotedFirst() throws Exception {
        QuarantineDirectory reasons = new QuarantineDirectory(root);
        assertThat(reasons.quarantineReason()).isEmpty();
        reasons.mark("a block of db\ndoes not match its checksum", NOON);
        reasons.mark("the replica has stopped", NOON.plusSeconds(1));
        assertThat(new QuarantineDirectory(root).quarantineReason())
                .contains("a block of db does not match its checksum");
        reasons.clearMark();
        assertThat(new QuarantineDirectory(root).quarantineReason()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "20260301T120000Z", "20260301T120000Z\n\n", "\0\0\0", "\u00ff\u00fe"})
    void shouldQuarantineEvenIfTheDiskHasSpoiltTheReason(String mark) throws Exception {
        Files.write(root.resolve(QuarantineDirectory.MARK), mark.getBytes(StandardCharsets.ISO_8859_1));
        QuarantineDirectory reasons = new QuarantineDirectory(root);
        assertThat(reasons.quarantineReason()).contains("no reason is noted");
        reasons.move(PARTS);
        assertThat(reasons.quarantineReason()).isEmpty();
        assertThat(reasons.lastReason()).contains("no reason is noted");
    }

    @Test
    void shouldNotTakeAnExistingMarkForADurableOne() throws Exception {
        Files.writeString(root.resolve("quarantine"), "20260301T120000Z\nits fsync has failed\n");
        Files.createDirectory(root.resolve("quarantine.new"));

        assertThatThrownBy(() -> new QuarantineDirectory(root).mark("again", NOON))
                .isInstanceOf(IOException.class);
    }

    @Test
    void shouldMoveDataAwayWithItsReason() throws Exception {
        quarantine(NOON);
        Path directory = root.resolve("quarantined-20260301T120000Z");
        assertThat(directory.resolve("raft/log")).hasContent("of 2026-03-01T12:00:00Z");
        assertThat(directory.resolve("db")).doesNotExist();
        assertThat(root.resolve("raft")).doesNotExist();
        assertThat(new QuarantineDirectory(root).quarantineReason()).isEmpty();
        assertThat(new QuarantineDirectory(root).lastReason()).contains("noticed at 2026-03-01T12:00:00Z");
    }

    @Test
    void shouldGoOnWhereACrashInterruptedIt() throws Exception {
        QuarantineDirectory reasons = new QuarantineDirectory(root);
        reasons.mark("bad", NOON);
        Files.createDirectories(root.resolve("quarantined-20260301T120000Z/raft"));
        Files.createDirectories(root.resolve("db"));
        reasons.move(PARTS);
        assertThat(names()).containsExactly("quarantined-20260301T120000Z");
        assertThat(root.resolve("quarantined-20260301T120000Z")).isDirectoryContaining("glob:**/{raft,db,reason}");
    }

    @Test
    void shouldDeleteTheOldestWhenAThirdComes() throws Exception {
        quarantine(NOON);
        quarantine(NOON.plus(Duration.ofDays(1)));
        quarantine(NOON.plus(Duration.ofDays(2)));
        assertThat(names()).containsExactly("quarantined-20260302T120000Z", "quarantined-20260303T120000Z");
    }

    @Test
    void shouldCallItTooOftenWhenTwoAreOfTheLastHour() throws Exception {
        quarantine(NOON);
        assertThat(new QuarantineDirectory(root).isTooOften(NOON.plusSeconds(60)))
                .isFalse();
        quarantine(NOON.plusSeconds(120));
        assertThat(new QuarantineDirectory(root).isTooOften(NOON.plusSeconds(180)))
                .isTrue();
        assertThat(new QuarantineDirectory(root).isTooOften(NOON.plusSeconds(3_700)))
                .isFalse();
    }

    private void quarantine(Instant when) throws IOException {
        QuarantineDirectory reasons = new QuarantineDirectory(root);
        Files.createDirectories(root.resolve("raft"));
        Files.writeString(root.resolve("raft/log"), "of " + when);
        reasons.mark("noticed at " + when, when);
        reasons.move(PARTS);
    }

    private List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(root)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .sorted()
                    .toList();
        }
    }
}
