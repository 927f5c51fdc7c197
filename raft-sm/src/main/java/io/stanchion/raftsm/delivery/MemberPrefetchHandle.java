package io.stanchion.raftsm.delivery;

/**
 * The {@link PrefetchBuffer} of a queue group member, as the leader controls it. Calls act at once or are refused: nothing is
 * queued. The member's node reports through {@link PrefetchProgressHandler#onMemberProgress}. Used by the thread of the dispatchers.
 */
public interface MemberPrefetchHandle {
    /** Accepts no message. */
    MemberPrefetchHandle NONE = new MemberPrefetchHandle() {
        @Override
        public long add(long first, long last) {
            return first - 1;
        }

        @Override
        public boolean tryRelease(long last) {
            return false;
        }

        @Override
        public void close() {}
    };

    /**
     * Sends messages to the buffer, as many as its limits allow. They must follow all earlier ones.
     *
     * @return the last sequence that was sent; below {@code first} if there was none
     */
    long add(long first, long last);

    /** Delivers the buffered messages up to this sequence. Returns false if the member cannot be sent messages now. */
    boolean tryRelease(long last);

    /** Ends the buffer. Its node reports the last delivered sequence, unless the request or the answer is lost. */
    void close();
}
