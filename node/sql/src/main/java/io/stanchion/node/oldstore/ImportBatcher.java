package io.stanchion.node.oldstore;

import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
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
    private final ExecutorService sender = Executors.newSingleThreadExecutor(task -> new Thread(task, "import-send"));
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

    /** @param weight how much work the command is, in messages */
    public void add(CommandProto command, int weight, Consumer<ReplyProto> onReply)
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
