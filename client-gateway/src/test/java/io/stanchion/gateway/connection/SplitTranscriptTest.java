package io.stanchion.gateway.connection;

import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.net.URISyntaxException;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/** Each transcript of {@link TranscriptTest} is split once at every offset. */
@InSuite(Suite.SIMULATION)
class SplitTranscriptTest {
    @TestFactory
    Stream<DynamicTest> shouldFollowTheTranscriptWhereverItIsSplit() throws IOException, URISyntaxException {
        return TranscriptTest.transcripts()
                .map(transcript -> dynamicTest(transcript.name(), () -> playCutAtEveryPlace(transcript)));
    }

    private static void playCutAtEveryPlace(Transcript transcript) throws Exception {
        for (int place = 0; place < transcript.clientBytes(); place++) {
            int cut = place;
            new TranscriptRunner(transcript, at -> at == cut).play();
        }
    }
}
