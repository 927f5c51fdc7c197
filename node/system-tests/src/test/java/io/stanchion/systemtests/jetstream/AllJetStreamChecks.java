package io.stanchion.systemtests.jetstream;

import org.junit.jupiter.api.Nested;

/** Every {@link JetStreamCheck}, on the server that a subclass names with {@link JetStreamCheck.On}. */
abstract class AllJetStreamChecks {
    @Nested
    class Acks extends JetStreamAcksIT {}

    @Nested
    class Backup extends JetStreamBackupIT {}

    @Nested
    class Batches extends JetStreamBatchesIT {}

    @Nested
    class Buckets extends JetStreamBucketsIT {}

    @Nested
    class Configs extends JetStreamConfigsIT {}

    @Nested
    class Consumers extends JetStreamConsumersIT {}

    @Nested
    class Control extends JetStreamControlIT {}

    @Nested
    class BatchGet extends JetStreamBatchGetIT {}

    @Nested
    class Copies extends JetStreamCopiesIT {}

    @Nested
    class Publish extends JetStreamPublishIT {}

    @Nested
    class Pull extends JetStreamPullIT {}

    @Nested
    class Push extends JetStreamPushIT {}

    @Nested
    class Streams extends JetStreamStreamsIT {}

    @Nested
    class Timers extends JetStreamTimersIT {}

    @Nested
    class MessageTimers extends JetStreamMessageTimersIT {}

    @Nested
    class Restore extends JetStreamRestoreIT {}
}
