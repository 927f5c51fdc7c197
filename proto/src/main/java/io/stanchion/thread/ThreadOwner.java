package io.stanchion.thread;

import org.jspecify.annotations.Nullable;

/**
 * The one thread that may use some state. Each entrance to that state begins with {@code assert owner.isCurrent()}. An event loop has
 * {@code inEventLoop()} for this purpose.
 *
 * <p>The first thread that asks becomes the owner, because the state is usually built by another thread, before its owner exists.
 */
public final class ThreadOwner {
    private @Nullable Thread thread;

    public synchronized boolean isCurrent() {
        if (thread == null) {
            thread = Thread.currentThread();
        }
        return thread.equals(Thread.currentThread());
    }
}
