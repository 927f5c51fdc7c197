package io.stanchion.node.resolver;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.limit.Limit;
import io.stanchion.thread.Threads;
import java.nio.charset.StandardCharsets;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The subscriptions in the system account for requests about JWTs, and the one thread that serves them in order. Thread-safe. */
final class ClaimEndpoints implements AutoCloseable {

    /** Further requests get no answer, so that a client cannot fill the memory with them. */
    private static final int WAITING_MAX = 256;

    private final Router system;
    private final Queue<SubscriptionHandle> interests = new ConcurrentLinkedQueue<>();
    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            1,
            1,
            1,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(WAITING_MAX),
            Threads.numberedDaemons("account-claims"));

    /** Serves one request, and answers it if it has an inbox. */
    @FunctionalInterface
    interface Task {
        void run(String subject, String body, @Nullable Subject inbox);
    }

    ClaimEndpoints(Router system) {
        this.system = system;
        thread.allowCoreThreadTimeOut(true);
    }

    /** The key in a subject such as {@code $SYS.REQ.ACCOUNT.<key>.CLAIMS.LOOKUP} or {@code $SYS.ACCOUNT.<key>.CLAIMS.UPDATE}. */
    static String accountIn(String subject) {
        String[] tokens = subject.split("\\.", -1);
        return tokens[tokens.length - 3];
    }

    void serve(String pattern, Task task) {
        subscribe(Subject.of(pattern), null, message -> accept(message, task));
    }

    /** A streaming client can name the subject as its inbox without permission to publish there, so messages for such a client are ignored. */
    void subscribe(Subject pattern, @Nullable Subject queueGroup, Subscriber subscriber) {
        Subscriber requests = message -> message.recipient() == null && subscriber.deliver(message);
        interests.add(system.subscribe(pattern, queueGroup, SubscriptionScope.CLUSTER, requests));
    }

    /** Queues the task with a copy of the request. */
    boolean accept(Message message, Task task) {
        String body = bodyOf(message);
        String subject = message.subject().toString();
        Subject reply = message.reply();
        try {
            thread.execute(() -> task.run(subject, body, reply));
        } catch (RejectedExecutionException e) {
            system.limitCounters()
                    .record(
                            Limit.SYSTEM_REQUESTS,
                            "{} is not answered: too many requests wait, or this node is stopping",
                            subject);
        }
        return true;
    }

    static String bodyOf(Message message) {
        ByteBuf content = message.content();
        int start = content.readerIndex() + message.headerBytes();
        return content.toString(start, content.writerIndex() - start, StandardCharsets.UTF_8)
                .strip();
    }

    /** Runs other work between two requests. */
    <T> Future<T> submit(Callable<T> work) {
        return thread.submit(work);
    }

    void reply(@Nullable Subject to, String text) {
        if (to != null) {
            publish(to, null, text);
        }
    }

    void publish(Subject subject, @Nullable Subject inbox, String text) {
        Message message = new Message(subject, inbox, 0, Unpooled.wrappedBuffer(text.getBytes(StandardCharsets.UTF_8)));
        system.publish(message);
        message.content().release();
    }

    @Override
    public void close() {
        interests.forEach(SubscriptionHandle::close);
        thread.shutdown();
    }
}
