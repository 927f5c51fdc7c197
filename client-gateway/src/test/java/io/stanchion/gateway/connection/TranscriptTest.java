package io.stanchion.gateway.connection;

import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Each transcript is played whole and byte by byte. {@link SplitTranscriptTest} splits it at every offset. */
class TranscriptTest {
    @TestFactory
    Stream<DynamicTest> shouldFollowTheTranscript() throws IOException, URISyntaxException {
        return transcripts().flatMap(TranscriptTest::waysOfPlaying);
    }

    static Stream<Transcript> transcripts() throws IOException, URISyntaxException {
        List<Transcript> transcripts =
                Transcript.readAll(Path.of(Objects.requireNonNull(TranscriptTest.class.getResource("/transcripts"))
                        .toURI()));
        return transcripts.stream();
    }

    private static Stream<DynamicTest> waysOfPlaying(Transcript transcript) {
        return Stream.of(
                dynamicTest(transcript.name() + ", whole", () -> new TranscriptRunner(transcript, at -> false).play()),
                dynamicTest(transcript.name() + ", bytes", () -> new TranscriptRunner(transcript, at -> true).play()));
    }
}
