package io.stanchion.node.config.settings;

import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.syntax.ConfigValue.Listing;
import io.stanchion.node.config.syntax.ConfigValue.Scalar;
import io.stanchion.node.config.syntax.SourceLocation;
import io.stanchion.node.config.type.HostPort;
import io.stanchion.node.config.type.InvalidValueException;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.Secret;
import io.stanchion.node.config.type.ValueType;
import io.stanchion.node.config.type.ValueTypes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The configured members of a cluster: {@code "a=10.0.0.1:6222"}, optionally followed by the Raft port. */
record Peers(List<Member> members) {
    static final ValueType<Peers> TYPE = new PeersType();

    /**
     * @param host empty if only the node ID is listed, as in nats-streaming-server
     * @param raftPort 0 if not set
     */
    record Member(SourceLocation location, String nodeId, String host, int peerPort, int raftPort) {
        boolean hasAddress() {
            return !host.isEmpty();
        }

        @Override
        public String toString() {
            String address = hasAddress() ? nodeId + "=" + new HostPort(host, peerPort) : nodeId;
            return raftPort == 0 ? address : address + ":" + raftPort;
        }
    }

    private static final class PeersType implements ValueType<Peers> {
        @Override
        public Peers read(ConfigValue value) throws InvalidValueException {
            if (value instanceof Listing list) {
                return members(list.elements());
            }
            String text = value.text();
            if (text == null) {
                throw invalidValue(value);
            }
            return split(value.location(), text);
        }

        @Override
        public Peers parse(String text) throws InvalidValueException {
            return split(SourceLocation.flag("cluster_peers"), text);
        }

        private Peers split(SourceLocation location, String text) throws InvalidValueException {
            List<ConfigValue> parts = text.isBlank()
                    ? List.of()
                    : Arrays.stream(text.split(",", -1))
                            .<ConfigValue>map(part -> new Scalar(location, part.strip()))
                            .toList();
            return members(parts);
        }

        private Peers members(List<ConfigValue> elements) throws InvalidValueException {
            List<Member> members = new ArrayList<>();
            List<Fault> faults = new ArrayList<>();
            for (ConfigValue element : elements) {
                String text = element.text();
                Member member = text == null ? null : member(element.location(), text);
                if (member == null) {
                    String shown = text == null ? element.describe() : '"' + Secret.withoutLogin(text) + '"';
                    faults.add(new Fault(
                            element.location(),
                            shown
                                    + " is not a valid peer; write \"name=host:port\", or \"name=host:port:raftport\", with a name"
                                    + " made of letters, digits, - and _"));
                } else {
                    members.add(member);
                }
            }
            InvalidValueException.throwIfAny(faults);
            return new Peers(List.copyOf(members));
        }

        private static @Nullable Member member(SourceLocation location, String text) {
            int equals = text.indexOf('=');
            String nodeId = equals < 0 ? text : text.substring(0, equals);
            if (!ValueTypes.isName(nodeId)) {
                return null;
            } else if (equals < 0) {
                return new Member(location, nodeId, "", 0, 0);
            }
            String address = text.substring(equals + 1);
            int colon = address.lastIndexOf(':');
            int raftPort = 0;
            HostPort host = HostPort.parse(address).orElse(null);
            if (host == null && colon > 0) { // host:port:raftport
                host = HostPort.parse(address.substring(0, colon)).orElse(null);
                raftPort = HostPort.parse(address.substring(colon))
                        .map(HostPort::port)
                        .orElse(0);
                if (raftPort <= 0) {
                    return null;
                }
            }
            return host == null || host.host().isEmpty() || host.port() <= 0
                    ? null
                    : new Member(location, nodeId, host.host(), host.port(), raftPort);
        }

        @Override
        public String show(Peers peers) {
            return peers.members.stream()
                    .map(member -> '"' + member.toString() + '"')
                    .collect(Collectors.joining(", ", "[", "]"));
        }

        @Override
        public String expected() {
            return "a list like [\"a=10.0.0.1:6222\", ...]";
        }
    }
}
