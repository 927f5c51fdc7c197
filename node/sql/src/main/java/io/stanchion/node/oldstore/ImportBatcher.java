package io.stanchion.node.oldstore;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.LargeMessageUpload;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ImportMessagesProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * Collects commands into log entries. While one entry is in flight, the next is filled. Replies are delivered in order, on the thread that
 * adds commands.
 */
public final class ImportBatcher implements AutoCloseable {
    private static final int BYTES_MAX = 512 << 10;

    /** Each message is a separate database value, because it has its own timestamp. */
    private static final int ITEMS_MAX = 4_000;

    private final Log log;
    private final ExecutorService sender =
            Executors.newSingleThreadExecutor(task -> Threads.newThread("import-send", task));
    private List<Item> collected = new ArrayList<>();
    private List<Item> sent = List.of();
    private Future<List<ReplyProto>> replies = CompletableFuture.completedFuture(List.of());
    private int bytes;
    private int items;

    /** Where the entries go. Called by one thread, which is not the one that adds commands. */
    public interface Log {
        /** Blocks until the commands are applied as one entry, and returns a reply for each. */
        List<ReplyProto> append(List<CommandProto> commands) throws IOException, InterruptedException;
    }

    private record Item(CommandProto command, Consumer<ReplyProto> onReply) {}

    public ImportBatcher(Log log) {
        this.log = log;
    }

    /**
     * Adds a command. The data of a large message, which is alone in its command, goes ahead in chunks.
     *
     * @param weight how much work the command is, in messages
     */
    public void add(CommandProto command, int weight, Consumer<ReplyProto> onReply)
            throws IOException, InterruptedException {
        ImportMessagesProto messages = command.getImportMessages();
        boolean mayBeLarge = messages.getTimestampsCount() == 1
                && messages.getRecords().size() > LargeMessageReference.INLINE_BYTES_MAX;
        collect(mayBeLarge ? upload(command) : command, weight, onReply);
    }

    /** Adds the chunks of a large message, and returns the command without the data. */
    private CommandProto upload(CommandProto command) throws IOException, InterruptedException {
        ByteString record = RunRecordCursor.first(command.getImportMessages().getRecords());
        CodedInputStream in = record.newCodedInput();
        int dataField = 0;
        int tag = in.readTag();
        if (WireFormat.getTagFieldNumber(tag) == MsgProto.REPLY_FIELD_NUMBER) {
            in.skipField(tag);
            dataField = in.getTotalBytesRead();
            tag = in.readTag();
        }
        int dataBytes = tag == 0 ? 0 : in.readRawVarint32();
        if (dataBytes <= LargeMessageReference.INLINE_BYTES_MAX) {
            return command;
        }
        ByteString data = record.substring(in.getTotalBytesRead());
        LargeMessageUpload upload = LargeMessageUpload.of(dataBytes);
        for (int offset = 0; offset < dataBytes; offset += LargeMessageUpload.CHUNK_BYTES) {
            collect(upload.chunk(offset, data.substring(offset, offset + upload.chunkBytes(offset))), 1, reply -> {});
        }
        return CommandProto.newBuilder()
                .setImportMessages(command.getImportMessages().toBuilder()
                        .setRecords(RunRecordCursor.of(record.substring(0, dataField))))
                .setUpload(upload.toProto())
                .build();
    }

    private void collect(CommandProto command, int weight, Consumer<ReplyProto> onReply)
            throws IOException, InterruptedException {
        int size = command.getSerializedSize();
        if (bytes > 0 && bytes + size > BYTES_MAX) {
            send();
        }
        collected.add(new Item(command, onReply));
        bytes += size;
        items += weight;
        if (bytes >= BYTES_MAX || items >= ITEMS_MAX) {
            send();
        }
    }

    private void send() throws IOException, InterruptedException {
        receive();
        List<Item> next = collected;
        sent = next;
        replies =
                sender.submit(() -> log.append(next.stream().map(Item::command).toList()));
        collected = new ArrayList<>();
        bytes = 0;
        items = 0;
    }

    private void receive() throws IOException, InterruptedException {
        try {
            List<ReplyProto> received = replies.get();
            for (int i = 0; i < received.size(); i++) {
                sent.get(i).onReply.accept(received.get(i));
            }
        } catch (ExecutionException e) {
            Throwable cause = e.getCause();
            throw new IOException(cause == null ? "" : cause.getMessage(), e);
        }
        sent = List.of();
        replies = CompletableFuture.completedFuture(List.of());
    }

    /** Blocks until all replies have arrived. */
    public void flush() throws IOException, InterruptedException {
        if (!collected.isEmpty()) {
            send();
        }
        receive();
    }

    @Override
    public void close() {
        sender.shutdownNow();
    }
}
