package io.stanchion.testkit;

/**
 * The intended differences from nats-server. A test that compares the two servers may excuse a difference only by citing its constant.
 * {@code DifferencesPageTest} writes the page of the manual from this list, so the texts are Markdown.
 *
 * <p>A difference that loses a message or breaks a working application is a bug: an entry does not resolve it.
 */
public enum Difference {
    MISSING_FLAGS(
            Area.SETTINGS,
            "Has the flag `-test_reload`, and `optional` as a value of `-tlsverify`.",
            "Refuses to start with them.",
            "`-t` checks a file, and `verify: optional` works in the block `tls`."),
    HEADERS_OFF(
            Area.SETTINGS,
            "With `no_header_support`, also removes the headers of messages that cross its links.",
            "Turns headers off only for its own clients.",
            "Mirrors, sources and MQTT need headers on links."),
    RESOLVER_CACHE(
            Area.SETTINGS,
            "Evicts JWTs from a resolver of type `cache` at its `limit` and `ttl`, and skips updates of accounts that it does not use.",
            "Keeps all fetched and pushed JWTs up to a share of the heap, and fetches them again after `ttl`, at the latest after 2 minutes. Removes an account, and disconnects its clients, if the linked servers lack it five times in a row, unless the configuration names it.",
            "Clients can log in while the link is down, and a missed revocation or deletion applies when it is back."),
    PROXY_HEADER_CHECKS(
            Area.SETTINGS,
            "Skips up to 64 KB of extensions in a PROXY header. With `handshake_first: true`, its first INFO has the `client_ip`.",
            "Refuses malformed extensions, more than 4 KB of them, and port 0 in version 1. Sends `client_ip` in the INFO after the login.",
            "Netty's decoder is stricter. A header takes memory before any login, and a connection does not wait for it."),
    LOWERED_SIZES(
            Area.SETTINGS,
            "Takes up to 2 GB for `max_payload` and `max_control_line`.",
            "Lowers `max_payload` to [what the heap holds](large-messages.md#heap), at most 64 MB, and `max_control_line` to 1 MB, and warns.",
            "A message must not exhaust the memory of a node."),
    QUOTED_SIZES(
            Area.SETTINGS,
            "Reads `1G` as a power of 1024 if it is a quoted size in the block `jetstream`.",
            "Always reads `1G` as a power of 1000, and `1GB` as a power of 1024.",
            "Quotes never change a value."),
    DEFAULT_MAX_CONSUMERS(
            Area.SETTINGS,
            "Limits a stream to 1000 consumers if `default_max_consumers` is missing or 0.",
            "Has no such limit then.",
            "The memory of consumers has a limit of its own."),
    SETTINGS_WITHOUT_EFFECT(
            Area.SETTINGS,
            "Applies `server_metadata`, and the settings that tune its stores and routes, such as `sync_interval` and `unique_tag`.",
            "Accepts them with a warning.",
            "The store and the connections between nodes have another design."),
    MISSING_KEY_SETTINGS(
            Area.SETTINGS,
            "On Windows, has `cert_store`, and a JetStream key from a `tpm`.",
            "Refuses to start with them, and says what to do instead.",
            "They are not implemented. Ignoring them would weaken a protection."),
    CLUSTER_SECRET(
            Area.SETTINGS,
            "Forms a cluster over routes without a login.",
            "Needs [a secret or TLS](jetstream-cluster.md#the-secret) unless all routes are loopback addresses, and a second port.",
            "A peer can read and change all stored data."),
    ENCRYPTION_KEY(
            Area.SETTINGS,
            "Lets each server have its own JetStream `key`, and change it with `prev_key`.",
            "Needs the same key on all nodes, from their first start on.",
            "Nodes copy encrypted data to each other."),
    DATA_FORMAT(
            Area.SETTINGS,
            "Reads its own `store_dir`.",
            "Cannot read those files, and [refuses its first start](jetstream.md#the-data-of-a-nats-server) beside them. An import copies"
                    + " the streams.",
            "All state is in one Raft log and one database."),

    LOGIN_MISTAKES(
            Area.LOGINS,
            "Starts with an empty token, an empty password, or a password without a user, and then asks for no secret.",
            "Refuses to start. Empty keys beside another login in the same `authorization` are ignored. In a list, a `no_auth_user` and a user of `verify_and_map` may have an empty password.",
            "An empty variable would let everyone in. Without the key, the file starts and admits the same clients."),
    LOGIN_BY_NAME(
            Area.LOGINS,
            "Admits a user without a password by name at every port that does not map certificates.",
            "Refuses [the name](permissions.md) where it would bypass the client certificates of another port, and that of another port's `no_auth_user`.",
            "A second port must not bypass authentication."),
    AUTH_USER_WITHOUT_PASSWORD(
            Area.LOGINS,
            "Admits one of `auth_users` by name if it has no password.",
            "Refuses to start, unless a port maps certificates to that user.",
            "That user can read the credentials of all clients."),
    SUBSCRIPTION_WIDER_THAN_PERMISSION(
            Area.LOGINS,
            "Lets `subscribe: \"a.*\"` allow a subscription to `a.>`.",
            "Refuses that subscription.",
            "It would also receive `a.b.c`, which the user may not read."),
    SERVER_WITHOUT_PASSWORD(
            Area.LOGINS,
            "Admits a route or a gateway by the name of a `user` that has no password.",
            "Refuses to start, unless a certificate proves that user.",
            "Such a link reaches all accounts, and a name is no secret."),
    RESPONSES_WITH_TWO_SUBSCRIPTIONS(
            Area.LOGINS,
            "Uses up one of a client's `allow_responses` if a request reaches two of its subscriptions.",
            "Counts only the answers that the client sends.",
            "The client could otherwise not answer."),
    LOGIN_OVER_WEBSOCKET(
            Area.LOGINS,
            "Can admit an MQTT client or a leaf node without a login on the WebSocket port, although `websocket.authorization` or the"
                    + " `tls` of their own port demands one.",
            "Demands the login of [MQTT clients](mqtt.md#logins) and [leaf nodes](leaf-nodes.md) there too.",
            "A second port must not bypass authentication."),
    ACCOUNT_SERVER_AT_START(
            Area.LOGINS,
            "Does not start while its account server is down.",
            "Starts with [the stored JWTs](account-server.md#when-the-account-server-is-down).",
            "A restart must not depend on another service."),

    CALLOUT_WITHOUT_SERVICE(
            Area.AUTH_CALLOUT,
            "Fails a login that arrives while no service subscribes.",
            "Waits for a service, for up to the timeout.",
            "Clients and the service can reconnect in any order."),
    CALLOUT_SIZES(
            Area.AUTH_CALLOUT,
            "Has no separate limits for a callout.",
            "Allows 256 KB for a request or a response, and 256 characters for a name. A name must not begin with `$MQTT`.",
            "Clients must not take much memory before their login. The prefix is reserved for the server."),
    CALLOUT_FIELDS(
            Area.AUTH_CALLOUT,
            "Has `xkey` in INFO. Without an operator, passes the JWT of an MQTT client in `jwt` too.",
            "Has no `xkey` in INFO, and passes that JWT only in `pass` and `auth_token`.",
            "The service finds both values in each request."),
    CALLOUT_WITHOUT_CONNECT(
            Area.AUTH_CALLOUT,
            "Lets the `no_auth_user` leave out CONNECT.",
            "Needs CONNECT, which all client libraries send.",
            "The service decides by the fields of CONNECT."),
    CALLOUT_UNKNOWN_ACCOUNT(
            Area.AUTH_CALLOUT,
            "Starts with an `account` that does not exist.",
            "Refuses to start.",
            "No login could succeed."),

    TLS_CURVES(
            Area.TLS,
            "Supports post-quantum groups, and allows only the `curve_preferences`.",
            "Skips post-quantum groups, and follows the client's order. The curve of the server's ECDSA certificate stays allowed, and"
                    + " with client certificates all three `CurveP` curves do.",
            "Java cannot forbid a curve for the key exchange alone."),
    TLS_CERTIFICATE_CHECKS(
            Area.TLS,
            "Ignores the key usage of a client certificate and name constraints on directory names. Checks the path length limit of a"
                    + " certificate in `ca_file`.",
            "Needs `digitalSignature` in a key usage, and applies those name constraints. Checks the path length limit only of"
                    + " intermediate certificates.",
            "Java's TLS validates the certificates."),
    TLS_HOST_NAME(
            Area.TLS,
            "Accepts a host name (SNI) that contains `_`. A reload can give a port its second certificate.",
            "On Java 17, refuses a name that contains `_` or ends with a dot if some port has several `certs`, or if the node is embedded. Otherwise it ignores SNI, so the first list of several `certs` needs a restart.",
            "Java 17 either parses the name strictly, or ignores it in the whole process."),
    TLS_OWN_CERTIFICATE(
            Area.TLS,
            "Applies `verify_and_map` and `verify_cert_and_check_known_urls` of `cluster.tls` also to a peer with the server's own certificate.",
            "Between nodes, always accepts the node's own certificate, whatever it names. It must still be valid and trusted.",
            "The admin commands present that certificate."),
    TLS_MAPPED_SINGLE_USER(
            Area.TLS,
            "With `verify_and_map`, asks a single user outside the list `users` for the password.",
            "Maps the certificate to that user too.",
            "Both ways to define a user mean the same."),

    OCSP_STAPLE_WHEN_DIALLING(
            Area.OCSP,
            "Presents a staple when it dials, and demands one on a port for routes or gateways that staples.",
            "Presents none, so such a server [must dial, or not staple there](ocsp.md#links-to-a-server-that-staples).",
            "Java's TLS cannot staple as a client."),
    OCSP_BETWEEN_NODES(
            Area.OCSP,
            "Refuses a member of its cluster whose staple is missing or has expired.",
            "[Accepts that node](ocsp.md#between-the-nodes-of-a-cluster). Must-Staple has an effect between nodes only if the"
                    + " configuration has `ocsp`.",
            "An outage of the responder must not cost the majority."),
    OCSP_STAPLED_CERTIFICATES(
            Area.OCSP,
            "Does not staple on the port for leaf nodes.",
            "Staples there if it can; that certificate never fails a start or a handshake, and never stops the node. Each certificate in"
                    + " `certs` has its own staple, and is sent with its issuer.",
            "Any peer may ask for a staple."),
    OCSP_ALERT(
            Area.OCSP,
            "Refuses a peer with the TLS alert `bad_certificate`.",
            "Closes the connection after the handshake.",
            "A handshake must not block its thread while the responder answers."),
    OCSP_RESPONDER(
            Area.OCSP,
            "Accepts an expired certificate of a delegated responder, and `_` in its host name. Uses `HTTP_PROXY`.",
            "Refuses both. Uses `-Dhttp.proxyHost` and `-Dhttp.proxyPort` in `STANCHION_JAVA_OPTS`.",
            "An expired certificate proves nothing. Java's HTTP client sends the requests."),
    OCSP_CACHE(
            Area.OCSP,
            "Keeps its cache in `_rc_` in the working directory.",
            "Has another format and another default.",
            "The working directory may be read-only."),

    BUILT_IN_LIMITS(
            Area.PLAIN_NATS,
            "Bounds few queues, lists and names.",
            "Has [limits](limits.md) for them, such as 4 KB for a `deliver_group`, and shows [which limit has"
                    + " acted](limits.md#which-limit-has-acted).",
            "All accounts share one heap and one log."),
    WEBSOCKET_REQUEST_SIZE(
            Area.PLAIN_NATS,
            "Allows 1 MB of headers in the HTTP request of a WebSocket.",
            "Allows [32 KB](websocket.md), and answers with status 431 beyond that.",
            "Clients must not take much memory before their login."),

    IMPORT_FAN_OUT(
            Area.ACCOUNTS,
            "Lets the subscriptions of an importer slow down the exporter.",
            "Does so for 4096 connections and 512 further subscriptions on each node. [Disconnects clients beyond that](accounts.md), and warns, if they hold up the exporter for a second.",
            "One account must not stall another."),
    IMPORTED_ANSWER_PERMISSIONS(
            Area.ACCOUNTS,
            "Publishes the answer of an imported service on any reply subject.",
            "Delivers it [only to the same user](accounts.md) if the requester may not publish to that subject.",
            "A reply subject must not bypass permissions."),

    MAPPING_DENY_LIST(
            Area.MAPPINGS,
            "Checks the deny list for only one of the two subjects.",
            "Checks the original and the mapped subject.",
            "A mapping must not bypass permissions."),
    MAPPING_CHOICE(
            Area.MAPPINGS,
            "Chooses arbitrarily among several matching sources.",
            "Takes the most specific source: from the left, a literal token wins over `*`, and `*` over `>`.",
            "All nodes must choose the same."),
    MAPPING_LOSS_BY_CLUSTER(
            Area.MAPPINGS,
            "Lets loss that is configured for one cluster affect the destinations of another.",
            "Applies it only in that cluster.",
            "No message is dropped unless the configuration says so."),
    MAPPING_FUNCTIONS(
            Area.MAPPINGS,
            "Lets `split` give an empty token, and accepts wildcard 0 and negative arguments.",
            "Never gives an empty token, and refuses those arguments.",
            "The result would be no valid subject."),
    MAPPING_LIMITS(
            Area.MAPPINGS,
            "Has no limits for the work of a mapping.",
            "Drops a message whose subject would grow beyond 4 KB, or begin with `_GR_.`. The functions of one destination, other than"
                    + " `wildcard`, may read 16 tokens together. A delimiter may have 32 bytes.",
            "Mappings run for each message on threads that all accounts share."),
    MAPPINGS_IN_JWT(
            Area.MAPPINGS,
            "Has no limit for the mappings in a JWT.",
            "Accepts a JWT without its invalid mappings, and without any if they exceed 1024 destinations or 64 KB. The log says why.",
            "A tenant signs its own JWT, and its revocations must still apply."),

    ONE_RAFT_GROUP(
            Area.JETSTREAM,
            "Gives each stream and consumer its own replicas and leader.",
            "Stores every stream on every node, with [one leader](jetstream.md#guarantees). `cluster` in a response lists all nodes."
                    + " `num_replicas` and the tags of `placement` select no nodes.",
            "One log orders all changes."),
    ALWAYS_DURABLE(
            Area.JETSTREAM,
            "Loses `storage: memory` at a restart, and acknowledges before the fsync. Compresses only with `compression`.",
            "Has each acknowledged message on the disks of a majority, also with `persist_mode: async`. Compresses all streams.",
            "All streams share the log and the database."),
    STEP_DOWN(
            Area.JETSTREAM,
            "Lets a client make the leader of a stream or consumer step down.",
            "[Moves the leader of the cluster](jetstream.md#when-the-leader-changes). If another account has data too, answers with the"
                    + " error 10003, unless `allow_step_down` is `true`.",
            "An account must not cause elections for other accounts."),
    CLUSTER_REQUESTS(
            Area.JETSTREAM,
            "Removes peers, moves streams and purges accounts through the API.",
            "Answers with [the error 10010](jetstream.md#the-api), which names the admin command.",
            "Streams have no peers of their own."),
    MIXED_JETSTREAM(
            Area.JETSTREAM,
            "Forms one JetStream over routes, gateways, and leaf links of the system account.",
            "Has one JetStream for each cluster of Stanchion nodes, and warns of such a link. Clients and sources [name the domain](jetstream.md#links) of another"
                    + " cluster.",
            "The replication protocols differ."),
    STORAGE_COUNTED_ONCE(
            Area.JETSTREAM,
            "Reports the bytes of each replica, and without tiers charges them to the limit of the account.",
            "Counts bytes once. To keep the capacity of an account without tiers, divide its limit by the replicas of its streams.",
            "`num_replicas` does not change what is stored."),
    UNKNOWN_FIELDS(
            Area.JETSTREAM,
            "Refuses a request with an unknown field, unless it has `strict: false`.",
            "Refuses only such a purge, and otherwise ignores the field. `strict: true` only causes a warning.",
            "Clients that were written for earlier versions keep working. A misspelled filter must not purge everything."),
    ERROR_PRECEDENCE(
            Area.JETSTREAM,
            "Reports the first fault of a request with several faults, in the order of its checks.",
            "May report another of these faults.",
            "The node of the client checks a request before the leader compares it with the stream."),
    ERROR_TEXTS(
            Area.JETSTREAM,
            "Lists the consumers in the error 10069 in any order, and repeats a word in one text of the error 10094.",
            "Sorts the consumers, and has the word once.",
            "Replies must be equal on all nodes, and the repetition is a typing error."),
    REPLY_FIELDS(
            Area.JETSTREAM,
            "Has empty result fields beside an `error`, `null` for no stream names, and `limit: 0` for no subjects. Omits `_nats.ver` in a list of consumers.",
            "Omits those result fields, and has `[]`, the page size and the version. The reply to a reset always has `Nats-Stream-Identity`.",
            "Each kind of reply has one form."),
    API_COUNTERS(
            Area.JETSTREAM,
            "Adds up `api.total` and `api.errors` of all servers in the account information.",
            "Counts the requests to the node that answers.",
            "The counters are not replicated."),
    RESERVED_SUBJECTS(
            Area.JETSTREAM,
            "Lets any user's stream capture any subject, and a consumer deliver to `$SYS.>`.",
            "Needs the permission to subscribe for a stream on inboxes, and stores none for a subject like `*.orders`. Keeps [the subjects](jetstream.md#permissions) of NATS Streaming, of an"
                    + " auth callout and between servers from all users.",
            "A stream must not give a user passwords or forbidden replies, or send requests in the name of the server."),

    SECURE_DELETE(
            Area.STREAMS,
            "Overwrites a message that is deleted without `no_erase`.",
            "Makes it unreadable for clients. Its bytes [stay on disk](jetstream.md#the-api) until their space is freed.",
            "The log and the files of the database are immutable."),
    ROLLUP_OF_WILDCARD(
            Area.STREAMS,
            "Takes `*` in the subject of a rollup as a wildcard: a purge of the key `orders.*` deletes `orders.1`.",
            "Takes the subject literally. Purge the stream with a filter instead.",
            "The permission to publish to one subject must not delete others."),
    EMPTY_STREAM(
            Area.STREAMS,
            "Can report `first_seq: 1`, or sequence 0 as deleted, for a stream that has never had a message.",
            "Reports `first_seq: 0`, and nothing as deleted.",
            "In nats-server, these values depend on the storage type and on earlier requests."),
    DELETE_OF_MISSING_MESSAGE(
            Area.STREAMS,
            "Answers the delete of a missing message with the error 10043 or 10057, depending on the storage type and its files.",
            "Answers with 10043 for a removed message, and with 10057 for a sequence that was never used.",
            "The storage layout differs."),
    PURGE_BEYOND_END(
            Area.STREAMS,
            "Continues at any `seq` of a purge that is beyond the end of the stream.",
            "Continues after the last sequence if `seq` is above 2^61, and in a mirror or an exposed channel. Removes the same messages.",
            "The sequences would run out, a mirror would skip messages, and a channel has no gaps."),
    DUPLICATE_BEFORE_EXPECTATIONS(
            Area.STREAMS,
            "On a single server, refuses a duplicate whose expected sequence is outdated.",
            "Acknowledges it as a duplicate.",
            "The retry of a stored message must not look like a conflict."),
    INVALID_HEADER(
            Area.STREAMS,
            "Acknowledges a message with an invalid header, such as `Nats-TTL: soon`, in some cases in which it does not store the message.",
            "Always refuses it.",
            "The node of the client checks the headers."),
    REPLACEMENT_AT_MAX_BYTES(
            Area.STREAMS,
            "With `discard: new`, can refuse a message that replaces a smaller one of its subject, although the result fits into `max_bytes`.",
            "Stores the message if the result fits.",
            "The limit is not exceeded."),
    ROLLUP_AT_LIMIT(
            Area.STREAMS,
            "Enforces `max_msgs` and `max_bytes` before a rollup, and so can remove a message of another subject.",
            "Applies the rollup first.",
            "The stream has room for that message."),
    INTEREST_CLEANUP(
            Area.STREAMS,
            "With `interest`, can keep a message that all matching consumers have passed or start after, until a periodic cleanup in a cluster. That cleanup also removes older messages without a consumer.",
            "Removes such a message at once. Has no periodic cleanup of the messages that [an update to `interest`](jetstream.md#streams) has kept.",
            "No present consumer would get that message. The content of the stream does not depend on when a cleanup runs."),
    UNCLAIMED_AFTER_LATE_START(
            Area.STREAMS,
            "Removes a message that an update to `interest` has kept as soon as a consumer with any deliver policy acknowledges it, or is reset beyond it.",
            "Keeps that message if the consumer has `last` or `last_per_subject`. Can also keep it if the consumer has skipped it, and has a changed filter or another policy than `all`.",
            "Only the leader knows which messages such a consumer has skipped, and those must stay for their own consumer."),
    MULTI_LAST_BEYOND_END(
            Area.STREAMS,
            "Can answer `multi_last` with `404 No Results` if no message is stored at `up_to_seq`.",
            "Returns the last messages up to that sequence.",
            "These messages exist."),
    IMPLIED_SETTINGS(
            Area.STREAMS,
            "Accepts counters with delete markers, and the sealing of a stream with schedules or delete markers. It then refuses the configuration that it reports, and any update of a sealed stream without `deny_delete` and `deny_purge`.",
            "Refuses counters with delete markers, and accepts these updates of a sealed stream. Deletes and purges stay denied.",
            "A configuration that was read back must be valid."),
    REMOVAL_IN_STEPS(
            Area.STREAMS,
            "Removes all messages of a purge, a rollup or a lower limit at once.",
            "Removes thousands of messages [in steps](jetstream.md#streams), which other clients can see.",
            "One removal must not hold up the log."),
    BATCH_SIZE(
            Area.STREAMS,
            "Limits only the number of messages in an atomic batch.",
            "Also [limits the bytes](jetstream.md#batches): about 15 MB with a heap of 2 GB (the error 10023), and 64 MB with any heap (10199).",
            "A batch waits in memory, and all accounts wait while it is stored."),
    BATCH_OWNER(
            Area.STREAMS,
            "Keeps an open batch on the leader of its stream, and limits the batches of all users together.",
            "Keeps it on the node of its client, and limits each user. A client that moves to another node gets the error 10176 or 10208,"
                    + " and must begin a new batch. The timeout of a batch is reported also after its stream was deleted.",
            "A batch survives a leader change, and no user can block another."),
    COUNTER_SIZE(
            Area.STREAMS,
            "Has counters of any size.",
            "Allows [128 digits, and about 200 sources](jetstream.md#counters) of one counter.",
            "Every node does the arithmetic on its apply thread."),
    INEFFECTIVE_CONFIGURATIONS(
            Area.STREAMS,
            "Accepts a source with an invalid filter, `external` without `api`, a function inside a token of a transform, and counters"
                    + " with delete markers.",
            "Refuses them.",
            "They copy nothing, store the text of the function, or cannot be updated."),
    FAILED_RESTORE(
            Area.STREAMS,
            "Can leave a part of a stream behind when a restore fails.",
            "Shows the stream only when it is complete. Refuses impossible timestamps, and corrects impossible positions of consumers.",
            "Clients must not take a partial stream for the whole."),

    SOURCE_IN_OWN_DOMAIN(
            Area.COPIES,
            "Copies nothing if `external` names the domain of the copying stream itself.",
            "Copies the messages.",
            "One stream configuration works in all domains."),
    COPY_WITHOUT_CONSUMER(
            Area.COPIES,
            "Copies within an account through a consumer, and finds the position of a source in the copied messages.",
            "Stores the position with the copies, and in backups. The origin shows no consumer, and with `interest` or `workqueue` keeps a"
                    + " message until it is copied.",
            "Each message is copied exactly once."),
    PUBACK_AFTER_STREAM_IMPORT(
            Area.COPIES,
            "Sends the PubAck for a message of an imported stream to any reply subject in the importing account.",
            "Sends it to the publisher's account if a further import leads there. Other subscribers get it only under `_INBOX.`.",
            "The publisher must not reach subjects of the importer beyond the import."),
    STORED_DELIVERIES(
            Area.COPIES,
            "Lets a stream store all that JetStream sends. Stores a delivery under any original subject.",
            "Stores no heartbeat or status, no response to another account or to a subject that is denied to the requester, and no delivery to an"
                    + " inbox that only a wildcard matches. Uses the deliver subject if the original subject could bypass a permission or an export.",
            "A status is no message. No permission allows these subjects. A stream on `>` would store its own deliveries."),
    REPUBLISH_CHAIN(
            Area.COPIES,
            "Stores a republished or delivered message in another stream after any number of such hops, also in a loop.",
            "Drops it after 32 hops, or after 8 if its headers name one hop twice, and logs the drop. Adds the header `Nats-Delivered-To` to a stored delivery for that.",
            "A loop would fill the log."),
    REPUBLISH_BACKLOG(
            Area.COPIES,
            "Queues republished messages in memory. It disconnects a slow subscriber, and lets the queue of a slow link grow.",
            "[Waits for a slow node or link](jetstream.md#republish), and queues on disk what does not fit into the memory. Pauses the publishers of the stream in the first second, and beyond about a tenth of the free disk space. Drops and logs messages beyond a fifth.",
            "All accounts share the memory and the disk of a node."),
    SOURCE_CYCLES(
            Area.COPIES,
            "Accepts a cycle of sources if the filters do not overlap with the subjects of the streams, and a stream that is its own"
                    + " source in that way.",
            "Accepts a cycle of several streams if no message can pass the same filter twice.",
            "A stream can hold other subjects than its own, and those would be copied without end."),
    REPUBLISH_WITHOUT_DESTINATION(
            Area.COPIES,
            "Ignores `republish` without `dest` until the first update, and then sets `>` without checking for a cycle.",
            "Republishes under the stored subject if the stream has no subjects of its own, and otherwise nothing.",
            "An update that changes nothing must not start a loop."),
    PUSH_WITHOUT_ACKS_UNDER_LIMIT(
            Area.CONSUMERS,
            "Refuses every push consumer without acks if the stream has `max_ack_pending` in `consumer_limits`.",
            "Accepts it.",
            "Ordered consumers, watchers, mirrors and sources could not read such a stream."),
    UNLIMITED_ACK_PENDING(
            Area.CONSUMERS,
            "Accepts `max_ack_pending: -1` in spite of a limit of the server or the account.",
            "Lowers it to the limit with a warning, and refuses it with `pedantic`.",
            "A tenant must not evade a limit of the operator."),
    DURABLE_STAYS_DURABLE(
            Area.CONSUMERS,
            "Makes a durable an ephemeral when an update leaves out `durable_name`, also through `CONSUMER.CREATE.<stream>`. Keeps the"
                    + " default `inactive_threshold` when an update adds that name.",
            "Keeps the durable name, and drops that threshold. Refuses to update a durable that the subject does not name.",
            "A durable must not be deleted when it is idle. Permissions name consumers in the subject."),

    DELIVERY_TO_ABSENT_CLIENT(
            Area.CONSUMERS,
            "Serves the pull of a client that has left if a wildcard subscription to its inbox begins only later. Pushes through a service import that has no subscriber, and for a second to a client that has left another cluster.",
            "Keeps the messages for the next client once it has found no subscriber. A wildcard subscription that exists before that keeps a pull open, as in nats-server.",
            "Such a delivery waits for `ack_wait`, and counts for `max_deliver`."),
    ACKS_THROUGH_WILDCARD_IMPORT(
            Area.CONSUMERS,
            "Passes the acks of an exporter to the consumers of an account that imports the stream `>`.",
            "Needs an import that names `$JS`, and warns of the wildcard import.",
            "An ack would also settle a message of the importer's consumer with the same name."),
    REDELIVERY_AFTER_FAILOVER(
            Area.CONSUMERS,
            "Replicates each delivery before it sends the message.",
            "Records deliveries afterwards. So [after a crash of the leader](jetstream.md#redelivery-after-a-leader-change), a delivery count"
                    + " can be too high, and the consumer sequence can have a gap. The last 50 ms of deliveries to that node's own clients can be"
                    + " repeated before their ack wait ends.",
            "A delivery does not wait for an fsync."),
    DELIVERY_IN_DOUBT(
            Area.CONSUMERS,
            "Treats a delivery that was lost with a crashed leader like any other.",
            "Does not count a delivery that may have been lost against `max_deliver`. With the ack policy `all`, repeats it before any newer message. That concerns the unacknowledged deliveries of the last 5 s to clients of the crashed node.",
            "Otherwise a message that no client has seen could be used up or acknowledged."),
    POSITION_OVER_GAPS(
            Area.CONSUMERS,
            "Moves `delivered` and `ack_floor` over removed, filtered and exhausted messages only at some events, such as a purge. After a purge, the floor can stay below acknowledged messages.",
            "Reports the floor just below the oldest unacknowledged message, and both positions at least at the start of the stream. A reset without `seq` returns to that floor, and so not to such messages below it.",
            "The positions follow from the present state."),
    LAST_ACK_TIME(
            Area.CONSUMERS,
            "Sets `last_active` of the ack floor when a message is acknowledged or removed.",
            "Sets it when a client sends any kind of ack.",
            "It shows whether the workers are alive."),
    REDELIVERY_ORDER(
            Area.CONSUMERS,
            "Redelivers messages in the order of their NAKs and timeouts.",
            "Redelivers the oldest due message first. A push consumer with `max_ack_pending: 1` redelivers only its oldest unacknowledged message.",
            "The order of the stream is kept, and the ack floor advances sooner."),
    LAST_DELIVERY(
            Area.CONSUMERS,
            "May notice only at the next pull that a message has reached `max_deliver`.",
            "Sends the advisory, and frees the place in `max_ack_pending`, as soon as the last delivery has failed.",
            "A dead letter must not wait for a worker."),
    NAK_DELAY_AFTER_UPDATE(
            Area.CONSUMERS,
            "Shifts the delay of an earlier NAK when an update changes `ack_wait`.",
            "Keeps the delay.",
            "The worker has asked for that delay."),
    WINDOW_LOWERED_TO_ONE(
            Area.CONSUMERS,
            "Redelivers any due message of a push consumer whose `max_ack_pending` was lowered to 1.",
            "Redelivers a message only after the earlier ones are acknowledged or exhausted.",
            "A window of one promises the order of the stream, also if a leader change leaves several messages pending."),
    LATE_PROGRESS(
            Area.CONSUMERS,
            "Redelivers a message that is already due, in spite of `+WPI`.",
            "Restarts its ack wait.",
            "A worker still has the message."),
    NO_WAIT_AT_LIMIT(
            Area.CONSUMERS,
            "Leaves a pull with `no_wait` open at `max_ack_pending`, also if no message is left.",
            "Ends it with `404 No Messages` if no message is left.",
            "The client has asked not to wait."),
    REMOVED_WHILE_PENDING(
            Area.CONSUMERS,
            "Can count a removed message as pending, unacknowledged or redelivered, or wait for its ack, after a purge, a rollup or a change of the filter.",
            "Drops the message from the consumer at once.",
            "It cannot be delivered again, and would hold a place in `max_ack_pending`."),
    PURGE_AND_REDELIVERY(
            Area.CONSUMERS,
            "At a purge or a rollup, forgets which remaining messages are due, and can forget that they are unacknowledged or exhausted. Can ignore their NAKs afterwards, or remove them from a stream with `interest`.",
            "Keeps the state of the messages that remain.",
            "They would be redelivered late or never."),
    REMOVAL_WITH_ACK_ALL(
            Area.CONSUMERS,
            "With `ack_policy: all`, takes the removal of an unacknowledged message as an ack of all earlier messages.",
            "Keeps the earlier messages unacknowledged.",
            "No client has acknowledged them."),
    NEXT_WITHOUT_ACKS(
            Area.CONSUMERS,
            "Has no responder for `+NXT` to a consumer with `ack_policy: none`.",
            "Serves it as a pull.",
            "The node of the client does not know the ack policy."),
    REMOVED_FILTER(
            Area.CONSUMERS,
            "Does not notice new messages after an update has removed the filter of a consumer. With `interest`, it drops them.",
            "Stores and delivers them.",
            "Acknowledged publishes would be lost."),
    CHANGED_FILTER(
            Area.CONSUMERS,
            "Applies a new filter at the next pull or publish, from where its last search for a message has ended.",
            "Applies it at once, from the last delivered message on. So it may deliver earlier messages.",
            "The result does not depend on when clients have pulled."),
    LAST_MESSAGES_AFTER_CHANGES(
            Area.CONSUMERS,
            "With `last` or `last_per_subject`, keeps the messages that it has selected when the filter changes. With `last_per_subject`, can miscount `num_pending`, and lets a pull wait if a selected message was removed.",
            "Selects again after a change of the filter or the leader. A subject that has a newer message by then gets only the messages that are newer than the consumer. Counts exactly.",
            "The consumer gets the latest message of each subject of its present filter, and all new messages."),
    SLOW_PENDING_COUNT(
            Area.CONSUMERS,
            "Answers the creation of a consumer when it has counted `num_pending`.",
            "If counting takes more than 2 s, [may answer with an upper bound](jetstream.md#slow-reads), and logs a warning. `CONSUMER.INFO` and deliveries have the exact number.",
            "The subjects are on disk. With some filters on a very large stream, the client would time out."),
    DELIVERY_DURING_PUBLISH(
            Area.CONSUMERS,
            "Can deliver a message before the rest of its atomic batch is stored, and before the limits or a rollup have applied.",
            "Delivers afterwards, so `num_pending` counts the whole batch. Does not deliver a message that the same publish has removed again.",
            "A publish is applied at once. In nats-server, the result depends on a race."),
    UNUSABLE_PIN(
            Area.CONSUMERS,
            "Pins a pull that names no group, such as `+NXT`. Sends `PINNED` also for a pull whose `max_bytes` is too small.",
            "Pins only a pull that names a group and gets a message.",
            "A pin that no client renews would block the other clients."),
    CHANGED_PRIORITY_POLICY(
            Area.CONSUMERS,
            "Keeps the pin, and the order and thresholds of the waiting pulls, when an update changes `priority_policy`.",
            "Applies the new policy to all pulls.",
            "A pin without its policy would block the other clients."),
    RESET_OF_MISSING_CONSUMER(
            Area.CONSUMERS,
            "Does not answer the reset of a consumer that does not exist.",
            "Answers with the error 10014 or 10059.",
            "A timeout does not name the mistake."),
    CONSUMER_EXTENSIONS(
            Area.CONSUMERS,
            "Stores metadata that begins with `stanchion.`, and ignores it.",
            "Reads [order per key](order-per-key.md) and [dead letters](jetstream-dead-letters.md) from it.",
            "Unchanged client libraries can use these features."),

    TERMINATED_ADVISORY(
            Area.ADVISORIES,
            "Sends `MSG_TERMINATED` for each `+TERM`, and for some of the unacknowledged messages that a purge or a rollup removes. For a removed message, `deliveries` can be one too low.",
            "Sends none for a message that is already acknowledged, and none for a purge. Sends one for each such message of a rollup.",
            "Nodes repeat acks after a leader change, and a message ends only once."),
    PAUSE_ADVISORY(
            Area.ADVISORIES,
            "Repeats the advisory `PAUSE` when a paused consumer is updated.",
            "Sends it when the pause changes.",
            "An update does not change the pause."),
    UNPINNED_ADVISORY(
            Area.ADVISORIES,
            "Keeps the pin, and sends no advisory, when an update removes the policy `pinned_client`.",
            "Ends the pin, and sends `UNPINNED`.",
            "The consumer no longer has that policy."),
    REMOVED_SAMPLING(
            Area.ADVISORIES,
            "Continues to sample acks after an update has removed `sample_freq`.",
            "Stops.",
            "The reported configuration is in force."),
    ACK_SAMPLES(
            Area.ADVISORIES,
            "Samples acks at random, and none with `ack_policy: all`.",
            "Samples them evenly. `ack_time` is accurate to 10 ms, and `consumer_seq` is that of the first delivery.",
            "The leader keeps one time for messages that it delivers together."),
    AUDIT_CONTENT(
            Area.ADVISORIES,
            "Puts whole requests and responses into `$JS.EVENT.ADVISORY.API`, also in accounts without JetStream. Has `svc` and the claims"
                    + " of a JWT in `client`.",
            "Cuts a request at 64 KB and a response at 256 KB, with a warning. Audits only admitted requests of accounts with JetStream, and names a client by"
                    + " account, user and connection.",
            "An advisory must fit into a message of 1 MB. The service of an account sends it."),
    LEADER_ADVISORIES(
            Area.ADVISORIES,
            "Reports elections and a lost quorum only for streams and consumers with several replicas.",
            "In a cluster, [reports them](jetstream.md#advisories) for all.",
            "All depend on the one Raft group."),
    SERVER_ADVISORIES(
            Area.ADVISORIES,
            "Sends `SERVER.REMOVED` from the removed server, `SERVER.OUT_OF_STORAGE` when it turns JetStream off, and"
                    + " `SERVER.META_RESCUE`.",
            "Sends the first from the leader, with the node ID as `server_id`, and the second when a disk is nearly full. Never sends the"
                    + " third.",
            "A removed node is often dead, a full disk stops only publishes, and there is no meta group."),

    MQTT_STREAMS(
            Area.MQTT,
            "Keeps sessions and retained messages in streams that clients can change, source, back up and restore.",
            "Has [two streams](mqtt.md#operation) of another format, which only the server writes. An import [converts the old streams](stream-transfer.md#mqtt); a restore does not, and nothing converts them back.",
            "A client must not forge the session of another user."),
    MQTT_OVER_LINKS(
            Area.MQTT,
            "Shares sessions between the clusters of a super-cluster by default. Any server with JetStream can be the `js_domain` of another.",
            "Shares them between the clusters that [name the same `js_domain`](mqtt.md#sessions-in-another-cluster), and warns if a super-cluster names none. That domain must be a Stanchion cluster.",
            "Each cluster has its own JetStream, so the operator must choose one. The streams of MQTT have another format."),
    MQTT_LINK_SUBJECTS(
            Area.MQTT,
            "Treats the copies on `$MQTT.msgs.>` and `$MQTT.rmsgs.>` like other messages, so they can carry denied subjects.",
            "[Applies permissions](mqtt.md#other-accounts-and-nats-clients) to the subject behind the prefix too. Only subscribers of the same account that name the prefix get copies. A delivery, a republished message, or a reply that only `allow_responses` permits is no copy.",
            "The copies would be a way around permissions."),
    MQTT_RETAINED_BEFORE_FIRST_CLIENT(
            Area.MQTT,
            "Stores the retained messages of another domain only after the first MQTT client of the account has connected.",
            "Stores them if it has a port for MQTT.",
            "The first subscriber would miss them."),
    MQTT_SESSION_OWNER(
            Area.MQTT,
            "Gives a session to any user who names its client ID.",
            "Gives another user with permissions [a separate session](mqtt.md#logins), unless its `client_ids` name the ID.",
            "A client ID is no secret."),
    MQTT_QOS2_AT_PUBLISH(
            Area.MQTT,
            "Passes a message with QoS 2 on at its PUBREL.",
            "Passes it on at its PUBLISH.",
            "MQTT allows both, and the message is stored only once."),
    MQTT_REUSED_PACKET_ID(
            Area.MQTT,
            "Acknowledges and drops each QoS 2 message whose packet ID has had no PUBREL.",
            "On a later connection, takes it as a new message if its topic or payload differs. A node with gateways also does so if the DUP flag is not set.",
            "A device that has restarted or changed its cluster uses the ID for a new message, which must not be lost."),
    MQTT_MAPPED_WILL(
            Area.MQTT,
            "Does not apply the subject mappings of a named account to wills.",
            "Applies them.",
            "A will reaches the same subscribers as other messages on its topic."),
    MQTT_IMPORTED_MESSAGE(
            Area.MQTT,
            "Gives a subscription with QoS 1 or 2 no message of such a QoS that an import or a link brings without its copy, or that comes from a link mapped.",
            "Delivers the message with QoS 0, and after a service import with its own QoS.",
            "A higher QoS must not lose more messages than QoS 0."),
    MQTT_PARENT_FILTER(
            Area.MQTT,
            "Refuses the filter `a/#` if the user may subscribe to `a.>` but not to `a`.",
            "Grants it, without the messages of `a`.",
            "Other wildcard subscriptions also get just the permitted messages."),
    MQTT_HEADERS(
            Area.MQTT,
            "Shows NATS subscribers the header `Nmqtt-Pub`.",
            "Adds `Nmqtt-Stored` with QoS 1 and 2, and `Nmqtt-Id` with QoS 2.",
            "Sessions and streams recognize duplicates by them. A stream drops only a repeat with the same ID, subject and payload."),
    MQTT_SPARKPLUG(
            Area.MQTT,
            "Replaces the timestamp in the NDEATH and DDEATH messages of Sparkplug B. Ignores the retain flag of NBIRTH and DBIRTH.",
            "Changes no payload, and obeys that flag.",
            "Sparkplug makes the replacement optional, and forbids the flag."),

    HUB_THAT_DIALS(
            Area.LINKS,
            "With `hub: true`, each server of the hub dials, and two links to one spoke server duplicate messages. A hub reaches only the spoke servers that it has dialled, and only the streams and consumers that these servers lead.",
            "As the hub, keeps [one link to each spoke server](leaf-nodes.md#a-hub-that-dials), named after the cluster. As the spoke, joins a hub to all nodes, whichever it has dialled. Tells hubs apart by cluster name and account, and by user if the user has permissions. So the messages of a hub that dials with several such users repeat, and the nodes warn. Two hubs that it cannot tell apart must each dial all nodes. Serves streams, imports and mappings for up to 768 hubs that dial.",
            "A second link would duplicate messages. All streams have one leader, which a hub cannot choose. If the name alone identified a hub, a restricted user could claim it, and silence that hub or get its private replies."),
    GATEWAY_INTEREST_AT_HUB(
            Area.LINKS,
            "As a spoke with gateways, tells the hub only the subscriptions behind gateways that exist when the link opens. Returns their replies only if the spoke subscribes to the reply subject too. Each server passes on what it receives, so messages circulate for ever if two clusters are spokes of one hub and both links permit them.",
            "[Keeps the hub up to date](leaf-nodes.md#a-spoke-with-gateways), and passes each message on once in each cluster. Also returns any reply that is sent within two seconds. While another cluster also reaches that hub, warns, and passes nothing between the hub and that cluster, which uses its own link. The exception is the hub's messages for a Stanchion cluster that dials the hub and may not import everything. In a cycle, or if two hubs of nats-servers have one cluster name, also keeps the messages of some other clusters from the hub.",
            "Delivery must not depend on the order of connections, and messages must not circulate."),
    LINK_COMPRESSION(
            Area.LINKS,
            "Compresses leaf links and routes, and has a pool of routes to each server.",
            "Uses one connection, and compresses only with `ws_compression`.",
            "Both are optional, and the servers agree on them in the handshake."),
    INBOXES_AT_RESTRICTED_SPOKE(
            Area.LINKS,
            "Tells a leaf node with permissions every inbox to which it may publish.",
            "Does the same with the file of a nats-server. Only if the configuration [offers NATS Streaming to links](streaming-over-links.md#with-jetstream), it hides [the inboxes behind other links](leaf-nodes.md#permissions), and warns. Replies and pulls arrive, but a push consumer of that leaf node does not start for such an inbox. While an inbox is hidden, a pull there outlives its client, and its messages wait for `ack_wait`.",
            "The leaf node could forge streaming deliveries and PubAcks to those inboxes."),
    DELIVERY_TO_DENIED_IMPORT(
            Area.LINKS,
            "Sends to all subscribers of a deliver subject or reply subject that a hub has named, also if it is in `deny_imports`.",
            "Sends [only to that hub](jetstream.md#links), not to the clients and streams of this cluster.",
            "A hub must not publish to a denied subject through JetStream."),
    LEAF_STORED_SUBJECT(
            Area.LINKS,
            "Shows every receiver the stored subject of a JetStream delivery, also if the leaf link may not publish to that subject.",
            "Shows it, unchecked, to the subscribers of the deliver subject or inbox, to mirrors and to sources. [Other wildcard subscribers, and streams](leaf-nodes.md#permissions) that listen on it or by a wildcard, see the deliver subject instead. So do all receivers of a delivery that goes neither to an inbox nor to a literal subscription.",
            "A link could forge a publish to a denied subject."),
    LEAF_AFTER_RELOAD(
            Area.LINKS,
            "After a reload has removed a stream import, still sends its messages to a leaf link. Still announces a removed mapping or service import.",
            "Ends them at the reload. A request to such a subject gets \"no responders\".",
            "An account must not receive what it no longer imports."),
    LEAF_SUBJECT_LENGTH(
            Area.LINKS,
            "Accepts longer subjects from a leaf link.",
            "Drops and logs a message or subscription whose subjects together exceed twice `max_control_line`.",
            "A leaf node must not exceed the line limit of the links that all accounts share."),
    ROUTE_IMPORT_PERMISSIONS(
            Area.LINKS,
            "Applies `import` of a route only to subscriptions.",
            "Also checks each message that comes in, and warns of a dropped one.",
            "A subscriber to `>` must get nothing that `import` denies."),
    DELIVERY_SUBJECT_BEHIND_GATEWAY(
            Area.LINKS,
            "Shows the deliver subject for a push delivery that passes a service import and then a gateway.",
            "Shows the stored subject.",
            "A client sees the same subject on every path."),
    STALE_INTEREST_OF_IMPORT(
            Area.LINKS,
            "Can keep the interest of a stream import on a leaf link or a gateway after the last subscriber has left.",
            "Withdraws it. A request gets the status 503, and a push consumer waits.",
            "Otherwise requests time out, and deliveries count for `max_deliver`."),
    LINK_FLOOD(
            Area.LINKS,
            "Lets all accounts wait behind one account that floods a route or a gateway.",
            "If another account is in use, [drops messages of the flood](super-cluster.md#accounts-queue-groups-and-requests) at a delay of 1.5 s, and warns.",
            "These protocols have no flow control by account, and one account must not stall another."),
    ROUTE_CONNECTION_LIMIT(
            Area.LINKS,
            "Counts the clients of all routed servers against `max_connections` of an account.",
            "Does not count the clients of a nats-server.",
            "The nodes take counts only from each other."),

    TRACE_ONLY_WITHOUT_DESTINATION(
            Area.TRACING,
            "Delivers a message with `Nats-Trace-Only` whose `Nats-Trace-Dest` is malformed or disabled.",
            "Does not deliver it.",
            "A mistake in the destination must not turn a probe into a real message."),
    TRACE_OF_STREAMS(
            Area.TRACING,
            "Traces a message on the leader of its stream, with all checks, and lists the JetStream API as a receiver.",
            "With `Nats-Trace-Only`, reports only errors that follow from the configuration, and sends no reply. Does not tell whether a"
                    + " batch is stored. For the subjects of an API, `nats trace` prints \"No active interest\".",
            "Sequences, message IDs and storage limits are checked in the log, and a trace writes nothing."),
    TRACE_EVENTS(
            Area.TRACING,
            "Compresses events on request, has `nointerest`, lists a link that denies the message, and traces a message above"
                    + " `max_payload`.",
            "Does none of these.",
            "An event lists the receivers that routing has found."),
    TRACE_FROM_OLD_SERVERS(
            Area.TRACING,
            "Traces messages from servers of any version.",
            "Sends no event for a message from a nats-server before 2.11, or one that has crossed accounts on 2.11 to 2.14. Does not pass"
                    + " on its `Nats-Trace-Origin-Account`.",
            "The publisher's permission for the destination is unknown."),
    LATENCY_STATUS(
            Area.TRACING,
            "Publishes status 408 when the requester unsubscribes, and names a responder behind a second import.",
            "Publishes 408 when the answer arrives or times out, and does not name that responder.",
            "Each import measures only its own requests and answers."),
    LATENCY_SUBJECT(
            Area.TRACING,
            "Accepts nearly any subject for latency metrics.",
            "Refuses one that begins with `$`, `_STAN.` or `_GR_.`. In a JWT, such a subject turns the measurement off.",
            "A metric must not act as a request to the server."),
    EVENT_RATE(
            Area.TRACING,
            "Publishes any number of latency metrics and trace events.",
            "Publishes 4 MB per second for each account on each node, about 6000 metrics, so lower `sampling` for a busy service. When"
                    + " memory is short, the oldest unanswered requests get no metric.",
            "A small message can cause large events."),

    JSZ_TOTALS(
            Area.MONITORING,
            "Reports its own share of the streams in `/jsz`.",
            "Reports [the same totals on every node](monitoring.md#jetstream).",
            "Every node stores every stream."),
    HIDDEN_INBOXES(
            Area.MONITORING,
            "Shows inboxes and deliver subjects on the monitoring port.",
            "Hides them while a user has `permissions`.",
            "The pages have no login."),
    ACCOUNTZ_WEIGHTS(
            Area.MONITORING,
            "Shows the weights of a mapping as running totals in `/accountz`.",
            "Shows them as configured.",
            "An operator compares them with the file."),
    MQTT_PROTOCOL_TRACE(
            Area.MONITORING,
            "Logs MQTT packets in the protocol trace.",
            "Logs only the NATS protocol.",
            "The trace prints protocol lines, and MQTT is binary.");

    /** A section of the page. */
    public enum Area {
        SETTINGS("Settings"),
        LOGINS("Logins and permissions"),
        AUTH_CALLOUT("Auth callout"),
        TLS("TLS"),
        OCSP("OCSP"),
        PLAIN_NATS("Plain NATS"),
        ACCOUNTS("Accounts"),
        MAPPINGS("Subject mappings"),
        JETSTREAM("JetStream"),
        STREAMS("Streams"),
        COPIES("Mirrors, sources and republish"),
        CONSUMERS("Consumers"),
        ADVISORIES("Advisories"),
        MQTT("MQTT"),
        LINKS("Links"),
        TRACING("Tracing and latency"),
        MONITORING("Monitoring");

        private final String title;

        Area(String title) {
            this.title = title;
        }

        public String title() {
            return title;
        }
    }

    private final Area area;
    private final String natsServer;
    private final String stanchion;
    private final String reason;

    Difference(Area area, String natsServer, String stanchion, String reason) {
        this.area = area;
        this.natsServer = natsServer;
        this.stanchion = stanchion;
        this.reason = reason;
    }

    public Area area() {
        return area;
    }

    public String natsServer() {
        return natsServer;
    }

    public String stanchion() {
        return stanchion;
    }

    public String reason() {
        return reason;
    }
}
