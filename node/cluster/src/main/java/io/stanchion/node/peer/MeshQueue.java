package io.stanchion.node.peer;

import com.google.protobuf.MessageLite;
import io.stanchion.gateway.core.router.NextHop;
import io.stanchion.gateway.core.router.SendWindows;
import io.stanchion.gateway.core.router.SendWindows.Window;
import io.stanchion.proto.Login;
import io.stanchion.proto.peer.Interest;
import io.stanchion.proto.peer.InterestFrame;
import io.stanchion.proto.peer.MeshFrame;
import io.stanchion.proto.peer.Receipt;
import io.stanchion.proto.peer.RoutedFrame;
import io.stanchion.proto.peer.RoutedMessage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The queue of one stream to a peer. It holds changes of interest, routed messages and complete frames, in order. Each stream has a new
 * queue, so nothing of an old stream is repeated on the next one. Any thread adds; the thread of the link removes.
 *
 * <p>Messages and interest count against the {@link SendWindows} of their account. As a path, the queue stands for the complete frames.
 */
final class MeshQueue implements NextHop.Path {
    static final int FRAME_ITEMS_MAX = 1024;
    private static final int FRAME_BYTES_MAX = 256 << 10;

    /** As the windows count. A receipt can only follow a batch, so batches are much smaller than a window. */
    static final int BATCH_BYTES_MAX = 64 << 10;

    /** Divisors of the limit: with 64 MB, a window has 1 MB, and the replies of a leader wait at 4 MB of complete frames. */
    private static final int WINDOW_PART = 64;

    private static final int FRAMES_PART = 16;

    /**
     * The objects of one queue group name. The windows also bound the decoded messages that wait at the peer, and a message for 15 000 groups
     * has 120 KB on the wire, but almost 1 MB on the heap.
     */
    private static final int GROUP_BYTES = 64;

    private static final String ANY_IMPORTER = "*";

    /** Peers send a keep-alive every second. gRPC takes ten seconds to close the connection to one that is frozen or cut off. */
    static final long SILENT_NANOS_MAX = 1_500_000_000L;

    /** Protobuf messages and {@link BatchableMessage}s. */
    private final Queue<Object> items = new ConcurrentLinkedQueue<>();

    private final AtomicLong frameBytes = new AtomicLong();
    private final SendWindows windows;

    /** For the items that were taken. Owned by the thread of the link. */
    private final Queue<Receipt> dueReceipts = new ArrayDeque<>();

    private final long bytesMax;
    private final LongSupplier nanoTime;

    private volatile long heardNanos;

    MeshQueue(long bytesMax, LongSupplier nanoTime) {
        this.bytesMax = bytesMax;
        this.windows = new SendWindows(bytesMax, bytesMax / WINDOW_PART, this::isSilent);
        this.nanoTime = nanoTime;
        this.heardNanos = nanoTime.getAsLong();
    }

    /** A frame of the peer has arrived. */
    void onHeard() {
        heardNanos = nanoTime.getAsLong();
    }

    private boolean isSilent() {
        return nanoTime.getAsLong() - heardNanos > SILENT_NANOS_MAX;
    }

    SendWindows.OfAccount windowsOf(String account) {
        return windows.of(RoutedMessageEncoder.accountName(account));
    }

    private static int bytesOf(MessageLite item) {
        int groups = item instanceof RoutedMessage message ? message.getQueueGroupsCount() : 0;
        return item.getSerializedSize() + SendWindows.ITEM_BYTES + groups * GROUP_BYTES;
    }

    private static int bytesOf(BatchableMessage message) {
        return message.bytes() + SendWindows.ITEM_BYTES;
    }

    /** Returns false, and drops the message, if its account has used up its share. */
    boolean offer(RoutedMessage message) {
        Window window = windowsOf(message.getAccount()).windowOf(message.getTerm() != 0, message.getImporter());
        return offer(message, bytesOf(message), window);
    }

    /** Like {@link #offer(RoutedMessage)}. */
    boolean offer(BatchableMessage message) {
        return offer(message, bytesOf(message), windowsOf(message.account()).plain());
    }

    private boolean offer(Object message, int bytes, Window window) {
        if (!window.hasRoom()) {
            return false;
        }
        window.add(bytes);
        return items.add(message);
    }

    void add(Interest changed) {
        windowsOf(changed.getAccount()).windowOf(false, importerOf(changed)).add(bytesOf(changed));
        items.add(changed);
    }

    /** The subscriptions of importers are announced in the exporting account. They share a window, so that its publishers do not wait for them. */
    private static String importerOf(Interest changed) {
        return new Login(changed.getUser(), changed.getRestricted()).equals(Login.FOREIGN) ? ANY_IMPORTER : "";
    }

    void add(MeshFrame frame) {
        frameBytes.addAndGet(bytesOf(frame));
        items.add(frame);
    }

    @Override
    public boolean isWritable() {
        return frameBytes.get() < bytesMax / FRAMES_PART && !isSilent();
    }

    /** Interest and complete frames cannot be dropped. Their senders limit them, so this is only a last resort. */
    boolean isOverflown() {
        return bytes() > 2 * bytesMax;
    }

    boolean isEmpty() {
        return items.isEmpty();
    }

    /** Takes as many items of one kind from the queue as fit into a frame. */
    MeshFrame nextFrame() {
        MessageLite first = take();
        if (first instanceof MeshFrame whole) {
            return whole;
        }
        return first instanceof Interest change ? interestFrame(change) : routedFrame((RoutedMessage) first);
    }

    private MeshFrame interestFrame(Interest first) {
        InterestFrame.Builder frame = InterestFrame.newBuilder();
        frame.addInterest(first);
        while (frame.getInterestCount() < FRAME_ITEMS_MAX && items.peek() instanceof Interest) {
            frame.addInterest((Interest) take());
        }
        return MeshFrame.newBuilder().setInterest(frame).build();
    }

    /** Ends when a receipt is due. Otherwise one frame of tiny messages could hold a whole window, and the nodes would wait for each other. */
    private MeshFrame routedFrame(RoutedMessage first) {
        RoutedFrame.Builder frame = RoutedFrame.newBuilder().addMessages(first);
        long bytes = first.getSerializedSize();
        while (frame.getMessagesCount() < FRAME_ITEMS_MAX
                && bytes < FRAME_BYTES_MAX
                && dueReceipts.isEmpty()
                && isMessage(items.peek())) {
            RoutedMessage next = (RoutedMessage) take();
            bytes += next.getSerializedSize();
            frame.addMessages(next);
        }
        return MeshFrame.newBuilder().setRouted(frame).build();
    }

    private static boolean isMessage(@Nullable Object item) {
        return item instanceof RoutedMessage || item instanceof BatchableMessage;
    }

    private MessageLite take() {
        Object item = items.remove();
        if (item instanceof BatchableMessage first) {
            return takeBatch(first);
        }
        MessageLite taken = (MessageLite) item;
        if (taken instanceof RoutedMessage message) {
            onTaken(message.getAccount(), message.getTerm() != 0, message.getImporter(), bytesOf(taken));
        } else if (taken instanceof Interest changed) {
            onTaken(changed.getAccount(), false, importerOf(changed), bytesOf(taken));
        } else {
            frameBytes.addAndGet(-bytesOf(taken));
        }
        return taken;
    }

    private RoutedMessage takeBatch(BatchableMessage first) {
        List<BatchableMessage> batch = new ArrayList<>();
        batch.add(first);
        int bytes = bytesOf(first);
        while (bytes < BATCH_BYTES_MAX && items.peek() instanceof BatchableMessage next && next.hasEnvelopeOf(first)) {
            items.remove();
            batch.add(next);
            bytes += bytesOf(next);
        }
        RoutedMessage routed = BatchableMessage.encode(batch);
        onTaken(routed.getAccount(), false, "", bytes);
        return routed;
    }

    private void onTaken(String account, boolean ofDeliveries, String importer, int bytes) {
        long awaited = windowsOf(account).windowOf(ofDeliveries, importer).onSent(bytes);
        if (awaited > 0) {
            dueReceipts.add(Receipt.newBuilder()
                    .setAccount(account)
                    .setOfDeliveries(ofDeliveries)
                    .setImporter(importer)
                    .setBytes(awaited)
                    .build());
        }
    }

    /** The next receipt to send after the items that were taken; null if none is due. */
    @Nullable
    Receipt pollReceipt() {
        return dueReceipts.poll();
    }

    void onReturned(Receipt receipt) {
        windowsOf(receipt.getAccount())
                .windowOf(receipt.getOfDeliveries(), receipt.getImporter())
                .release(receipt.getBytes());
    }

    /** Drops the items, and lets the waiting publishers go on. */
    void close() {
        windows.close();
        items.clear();
    }

    /** Includes the bytes that wait for their receipt. */
    long bytes() {
        return windows.bytes() + frameBytes.get();
    }
}
