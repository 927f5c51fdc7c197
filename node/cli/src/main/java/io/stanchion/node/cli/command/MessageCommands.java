package io.stanchion.node.cli.command;

import static io.stanchion.node.admin.HumanFormat.count;

import com.google.protobuf.ByteString;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.LargeMessageUpload;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.admin.MessagePart;
import io.stanchion.proto.admin.PeekRequest;
import io.stanchion.proto.admin.PublishRequest;
import io.stanchion.proto.admin.StoredMessage;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.concurrent.TimeUnit;

/** Shows messages, and publishes them, for {@code stanchion peek}, {@code subscribe} and {@code publish}. */
final class MessageCommands {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss.SSS").withZone(ZoneId.systemDefault());

    private static final int PAGE = 100;
    private static final int WAIT_MILLIS = 5_000;
    private static final int PUBLISH_BYTES_MAX = 1 << 20;

    private final AdminClient adminClient;

    MessageCommands(AdminClient adminClient) {
        this.adminClient = adminClient;
    }

    static void print(AdminReply reply, PrintWriter out) {
        if (reply.getMessagesCount() == 0) {
            out.println("there are no such messages; the last one of the channel is number " + reply.getLastSequence());
        }
        reply.getMessagesList().forEach(message -> print(message, out));
    }

    private static void print(StoredMessage message, PrintWriter out) {
        out.printf(
                "%d  %s  %s%n",
                message.getSequence(),
                TIME.format(Instant.ofEpochMilli(message.getTimeMillis())),
                message.getData().size() < message.getSize()
                        ? message.getSize() + " bytes, which is too large to show"
                        : text(message.getData()));
        if (!message.getReply().isEmpty()) {
            out.println("    reply: " + text(message.getReplyBytes()));
        }
        if (message.hasSubject()) {
            out.println("    subject: " + text(message.getSubjectBytes()));
        }
        for (String line : HeaderBlock.of(message.getHeaders()).lines()) {
            out.println("    header: "
                    + text(ByteString.copyFrom(line, StandardCharsets.ISO_8859_1))
                            .replace('\n', '\u00b7'));
        }
    }

    /** Text as it is, except for characters that would control the terminal. */
    static String text(ByteString data) {
        return data.isValidUtf8()
                ? data.toStringUtf8().replaceAll("[\\p{Cntrl}&&[^\n\t]]", "\u00b7")
                : count(data.size(), "byte that is", "bytes that are") + " no text; --json shows them";
    }

    /**
     * Prints messages as they come, until the command is interrupted.
     *
     * @param from the first sequence; 0 for the next that is published
     */
    int follow(String channel, long from) {
        return adminClient.run(() -> {
            AdminConnector connection = adminClient.connection();
            AdminReply seen = read(connection, channel, 0, 0, 0);
            long next = from == 0 ? seen.getLastSequence() + 1 : from;
            adminClient
                    .err()
                    .println("waiting for messages of " + channel
                            + (seen.getChannelId() == 0 ? ", which does not exist yet" : "") + "; press Ctrl-C to end");
            boolean isInTouch = true;
            while (true) {
                try {
                    AdminReply page = read(connection, channel, next, PAGE, WAIT_MILLIS);
                    if (page.getChannelId() > seen.getChannelId()) {
                        next = seen.getChannelId() == 0 ? next : 1; // deleted, and created again
                        seen = page;
                        continue;
                    }
                    for (StoredMessage message : page.getMessagesList()) {
                        print(message, adminClient.out());
                        next = message.getSequence() + 1;
                    }
                    adminClient.out().flush();
                    isInTouch = true;
                } catch (IOException e) {
                    if (isInTouch) {
                        adminClient.err().println(e.getMessage() + "; trying again");
                    }
                    isInTouch = false;
                    TimeUnit.SECONDS.sleep(1);
                }
            }
        });
    }

    private AdminReply read(AdminConnector connection, String channel, long from, int count, int waitMillis)
            throws IOException {
        PeekRequest peek = PeekRequest.newBuilder()
                .setChannel(channel)
                .setFrom(from)
                .setCount(count)
                .setWaitMillis(Math.max(1, waitMillis))
                .build();
        return adminClient.ask(connection, AdminRequest.newBuilder().setPeek(peek));
    }

    int publish(String channel, String text) {
        return adminClient.run(() -> publishAlone(adminClient.connection(), channel, ByteString.copyFromUtf8(text)));
    }

    private void publishAlone(AdminConnector connection, String channel, ByteString payload) throws IOException {
        PublishRequest.Builder publish = PublishRequest.newBuilder().setChannel(channel);
        if (payload.size() <= LargeMessageReference.INLINE_BYTES_MAX) {
            adminClient.change(connection, request(publish.addPayloads(payload)));
            return;
        }
        LargeMessageUpload upload = LargeMessageUpload.of(payload.size());
        MessagePart.Builder part =
                MessagePart.newBuilder().setUpload(upload.number()).setBytes(upload.bytes());
        for (int offset = 0; offset < upload.bytes(); offset += LargeMessageUpload.CHUNK_BYTES) {
            int end = offset + upload.chunkBytes(offset);
            publish.setPart(part.setOffset(offset)).clearPayloads().addPayloads(payload.substring(offset, end));
            if (end < upload.bytes()) {
                adminClient.changeSilently(connection, request(publish));
            } else {
                adminClient.change(connection, request(publish));
            }
        }
    }

    /** Publishes each line as a message. */
    int publish(String channel, BufferedReader lines) {
        return adminClient.run(() -> {
            AdminConnector connection = adminClient.connection();
            PublishRequest.Builder page = PublishRequest.newBuilder().setChannel(channel);
            int bytes = 0;
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                ByteString payload = ByteString.copyFromUtf8(line);
                boolean isFull = bytes + payload.size() > PUBLISH_BYTES_MAX || page.getPayloadsCount() == PAGE;
                if (isFull && page.getPayloadsCount() > 0) {
                    adminClient.change(connection, request(page));
                    page.clearPayloads();
                    bytes = 0;
                }
                if (payload.size() > PUBLISH_BYTES_MAX) {
                    publishAlone(connection, channel, payload);
                } else {
                    page.addPayloads(payload);
                    bytes += payload.size();
                }
            }
            if (page.getPayloadsCount() > 0) {
                adminClient.change(connection, request(page));
            }
        });
    }

    private static AdminRequest.Builder request(PublishRequest.Builder publish) {
        return AdminRequest.newBuilder().setPublish(publish);
    }
}
