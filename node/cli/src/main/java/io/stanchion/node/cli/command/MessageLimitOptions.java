package io.stanchion.node.cli.command;

import io.stanchion.node.config.syntax.Sizes;
import io.stanchion.proto.admin.LimitStreamRequest;
import java.util.OptionalLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for the limits that both channels and streams have. */
final class MessageLimitOptions {
    @Option(
            names = "--max-msgs",
            paramLabel = "NUMBER",
            description = "Messages; the oldest are deleted first. 0 is unlimited, here and in the other limits.")
    private @Nullable Long messages;

    @Option(
            names = "--max-bytes",
            paramLabel = "SIZE",
            description = "Bytes, as in the configuration: 500MB, 2GB. The oldest messages are deleted first.")
    private @Nullable String bytes;

    @Option(names = "--max-age", paramLabel = "DURATION", description = "Age of a message: 90s, 15m, 12h, 7d.")
    private @Nullable String age;

    boolean areMissing() {
        return messages == null && bytes == null && age == null;
    }

    /** @throws IllegalArgumentException with a sentence about an option that cannot be understood */
    LimitStreamRequest forStream(String stream) {
        LimitStreamRequest.Builder request = LimitStreamRequest.newBuilder().setStream(stream);
        read(request::setMaxMsgs, request::setMaxBytes, request::setMaxAgeMillis);
        return request.build();
    }

    /** Passes on the limits that are given. */
    void read(LongConsumer onMessages, LongConsumer onBytes, LongConsumer onAgeMillis) {
        if (messages != null) {
            onMessages.accept(messages);
        }
        if (bytes != null) {
            onBytes.accept(size(bytes));
        }
        if (age != null) {
            onAgeMillis.accept(DurationConverter.millis(age));
        }
    }

    private static long size(String text) {
        OptionalLong bytes = Sizes.parse(text);
        if (bytes.isEmpty()) {
            throw new IllegalArgumentException("\"" + text + "\" is no size; write 500MB or 2GB");
        }
        return bytes.getAsLong();
    }
}
