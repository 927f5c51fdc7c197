package io.stanchion.systemtests.matrix;

import io.stanchion.testkit.Difference;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/** How an intended difference shows in the matrix: in which cases, and as which {@link Finding#toString findings}. */
record Excuse(Difference difference, Predicate<Case> cases, Pattern findings) {
    /** Where nats-server has unacknowledged messages, Stanchion has at most the message that the bystander has got. */
    private static final String FEWER_PENDING = "(ADDS num_ack_pending [01]|LACKS num_ack_pending [1-9]) .*";

    private static final List<Excuse> ALL = List.of(
            new Excuse(Difference.MQTT_HEADERS, each -> each.producer().isMqtt(), "ADDS (Nmqtt-Stored|Nmqtt-Id):.*"),
            new Excuse(
                    Difference.MQTT_MAPPED_WILL,
                    each -> each.producer() == Producer.MQTT_WILL && each.sharing() == Sharing.MAPPING,
                    "(EXTRA|REPEATED) .*"),
            new Excuse(
                    Difference.MQTT_IMPORTED_MESSAGE,
                    each -> each.producer().isMqtt()
                            && (each.sharing().crossesAccounts()
                                    || (each.sharing() == Sharing.MAPPING
                                            && each.hop().isLeaf()))
                            && each.receiver() == Receiver.MQTT_SESSION,
                    "EXTRA .received.: .*"),
            new Excuse(Difference.LEAF_AFTER_RELOAD, each -> each.hop().isLeaf(), "EXTRA .answer 503.: unshared"),
            new Excuse(
                    Difference.STALE_INTEREST_OF_IMPORT,
                    each -> each.hop().isLink()
                            && each.sharing().isStreamImport()
                            && each.receiver() == Receiver.REMOTE_PUSH,
                    "EXTRA .received.: away.*|" + FEWER_PENDING),
            new Excuse(
                    Difference.STALE_INTEREST_OF_IMPORT,
                    each -> each.hop().isLink() && each.sharing().isStreamImport(),
                    "EXTRA .answer 503.: (away.*|overheard|unshared)"),
            new Excuse(
                    Difference.DELIVERY_TO_ABSENT_CLIENT,
                    each -> each.sharing() == Sharing.SERVICE_IMPORT && each.receiver() == Receiver.REMOTE_PUSH,
                    "EXTRA .received.: away.*|" + FEWER_PENDING),
            new Excuse(
                    Difference.DELIVERY_SUBJECT_BEHIND_GATEWAY,
                    each -> each.hop().isGateway()
                            && each.sharing() == Sharing.SERVICE_IMPORT
                            && each.receiver().isRemote(),
                    "(LACKS subject deliver.worker|ADDS subject .*) .received.: .*"),
            new Excuse(Difference.MIXED_JETSTREAM, each -> each.hop().isGateway(), "ADDS domain=.*"),
            new Excuse(
                    Difference.SOURCE_IN_OWN_DOMAIN,
                    each -> each.hop() == Hop.OWN_DOMAIN && each.receiver() == Receiver.SOURCE,
                    "EXTRA .stored in COPY.: .*"),
            new Excuse(
                    Difference.DELIVERY_TO_ABSENT_CLIENT,
                    each -> each.receiver() == Receiver.PULL || each.receiver() == Receiver.REMOTE_PULL,
                    "EXTRA .received.: overheard|" + FEWER_PENDING),
            new Excuse(
                    Difference.DELIVERY_TO_ABSENT_CLIENT,
                    each -> each.hop().isGateway()
                            && (each.receiver().isRemote() || each.receiver() == Receiver.MQTT_SESSION),
                    "EXTRA .received.: (away.*|overheard)|" + FEWER_PENDING));

    private Excuse(Difference difference, Predicate<Case> cases, String findings) {
        this(difference, cases, Pattern.compile(findings));
    }

    /** Nothing excuses a lost message. */
    static boolean covers(Case tested, Finding finding) {
        return finding.type() != Finding.Type.LOST
                && ALL.stream()
                        .anyMatch(excuse -> excuse.cases.test(tested)
                                && excuse.findings.matcher(finding.toString()).matches());
    }
}
