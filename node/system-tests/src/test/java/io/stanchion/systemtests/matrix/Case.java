package io.stanchion.systemtests.matrix;

import io.stanchion.systemtests.matrix.Hop.Site;
import io.stanchion.testkit.Difference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** One cell of the matrix, with the names of its accounts and subjects. */
record Case(Producer producer, Sharing sharing, Hop hop, Receiver receiver) {
    static final String DELIVER_PREFIX = "deliver";
    static final String DELIVER_SUBJECT = DELIVER_PREFIX + ".worker";

    static List<Case> all() {
        List<Case> all = new ArrayList<>();
        for (Producer producer : Producer.values()) {
            for (Sharing sharing : Sharing.values()) {
                for (Hop hop : Hop.values()) {
                    for (Receiver receiver : Receiver.values()) {
                        all.add(new Case(producer, sharing, hop, receiver));
                    }
                }
            }
        }
        all.removeIf(each -> !each.isMeaningful());
        return all;
    }

    /** Covers all pairs of producer, simple path and receiver, and MQTT at both ends of each such path. Adds random cases of any path. */
    static List<Case> select(Random random, int furtherCount) {
        List<Case> all = all();
        Collections.shuffle(all, random);
        Set<Case> selected = new LinkedHashSet<>(all.subList(0, Math.min(furtherCount, all.size())));
        all.removeIf(each -> each.sharing != Sharing.SAME_ACCOUNT && each.hop != Hop.SAME_NODE);
        Set<List<?>> covered = new HashSet<>();
        for (int gainMin = 3; gainMin > 0; gainMin--) {
            for (Case each : all) {
                long gain = each.pairs().stream()
                        .filter(pair -> !covered.contains(pair))
                        .count();
                if (gain >= gainMin
                        || (each.producer == Producer.MQTT_RETAINED && each.receiver == Receiver.MQTT_SESSION)) {
                    selected.add(each);
                    covered.addAll(each.pairs());
                }
            }
        }
        return List.copyOf(selected);
    }

    private List<List<?>> pairs() {
        return List.of(List.of(producer, sharing, hop), List.of(sharing, hop, receiver), List.of(producer, receiver));
    }

    /** False if the case repeats another one, or if its path cannot carry its messages on any server. */
    private boolean isMeaningful() {
        if (hop.isRoute() && !isPlain()) {
            return false; // a node with routes has no JetStream
        }
        if (!receiver.isRemote()) {
            boolean leavesByLeaf = hop.isLeaf() && hop.from == Site.MAIN;
            return switch (producer) {
                case SYSTEM_EVENT -> sharing != Sharing.SERVICE_IMPORT;
                case KV_PUT -> !leavesByLeaf || sharing == Sharing.SAME_ACCOUNT;
                default -> true;
            };
        }
        return switch (sharing) {
            case SAME_ACCOUNT -> hop.isLink();
            case STREAM_IMPORT -> true;
            case PREFIXED_IMPORT, SERVICE_IMPORT -> !receiver.isCopy();
            case MAPPING -> false;
        };
    }

    /**
     * A server behind a leaf link cannot see the inbox of an imported pull. Both servers then serve the pull of a client that has left, and the turns of
     * the pulls decide which messages wait for their ack deadline.
     */
    boolean canLeave() {
        return !(receiver == Receiver.REMOTE_PULL
                && sharing.crossesAccounts()
                && hop.isLeaf()
                && hop.from == Site.NEIGHBOUR);
    }

    /** Whether the case needs no JetStream. */
    boolean isPlain() {
        return (producer == Producer.CLIENT || producer == Producer.REQUEST || producer == Producer.SYSTEM_EVENT)
                && (receiver == Receiver.SUBSCRIBER || receiver == Receiver.QUEUE_GROUP);
    }

    /** A consumer's recovery depends on timers. And nats-server is no oracle for a leaf link, see {@link Difference#LEAF_AFTER_RELOAD}. */
    boolean canSuspendSharing() {
        return !receiver.isRemote() && !(sharing.isStreamImport() && hop.isLeaf() && hop.from == Site.MAIN);
    }

    @SuppressWarnings("EnumOrdinal") // the name only has to be short, and unique in one run
    private String account(String role) {
        return role + producer.ordinal() + "_" + sharing.ordinal() + "_" + hop.ordinal() + "_" + receiver.ordinal();
    }

    String originAccount() {
        return account("A");
    }

    String destinationAccount() {
        return sharing.crossesAccounts() ? account("B") : originAccount();
    }

    /** The logins to this account cause the system events. */
    String watchedAccount() {
        return account("E");
    }

    /** The account of the neighbour's clients. */
    String linkedAccount() {
        return hop.from == Site.NEIGHBOUR ? originAccount() : destinationAccount();
    }

    /** The filter for the producer's messages in its own account. */
    String produced() {
        return switch (producer) {
            case ADVISORY -> "$JS.EVENT.ADVISORY.CONSUMER.CREATED.P.*";
            case SYSTEM_EVENT -> "$SYS.ACCOUNT." + watchedAccount() + ".CONNECT";
            case KV_PUT -> "$KV.B.*";
            default -> "data.*";
        };
    }

    /** The filter for the messages that take the path, at its start. */
    String entering() {
        if (!receiver.isRemote()) {
            return produced();
        }
        return receiver.isCopy() ? DELIVER_PREFIX + ".>" : DELIVER_SUBJECT;
    }

    /** The same at its end. A mapping does not apply to the messages that its own server produces. */
    String arriving() {
        boolean isMapped = sharing == Sharing.MAPPING && (producer.isClient() || (hop.isLeaf() && hop.to == Site.MAIN));
        return isMapped || sharing == Sharing.PREFIXED_IMPORT ? Sharing.PREFIX + "." + entering() : entering();
    }

    @Override
    public String toString() {
        return producer + "/" + sharing + "/" + hop + "/" + receiver;
    }
}
