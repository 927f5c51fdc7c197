package io.stanchion.node.cluster;

import com.google.protobuf.ByteString;
import io.stanchion.node.cluster.discovery.Discovery;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.digest.ComparisonStatus;
import io.stanchion.node.peer.BackupSource;
import io.stanchion.node.peer.PeerService;
import io.stanchion.node.raft.BatchSubmitter.Answer;
import io.stanchion.node.raft.RaftNode;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.peer.ChangeReply;
import io.stanchion.proto.peer.ChangeRequest;
import io.stanchion.proto.peer.Member;
import io.stanchion.proto.peer.NodeReport;
import io.stanchion.proto.peer.PeerStateReply;
import io.stanchion.proto.peer.StatusReply;
import io.stanchion.proto.peer.Watermark;
import io.stanchion.raftsm.model.version.FeatureLevel;
import io.stanchion.raftsm.ratis.GroupMember;
import io.stanchion.raftsm.ratis.StanchionStateMachine;
import io.stanchion.raftsm.store.Checkpoint;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;

/** Answers the requests of other nodes. Until the Raft server runs, this handler only reports which nodes this node remembers. */
public final class PeerRequestHandler implements PeerService {
    private final DataDirectory data;
    private final StanchionStateMachine machine;
    private final VoterAdmission membership;
    private final Discovery discovery;
    private final ClusterRebuilder rebuilder;
    private final ConfigurationRelay relay;
    private final JoinValidator joinValidator;
    private final Supplier<String> notReadyReason;
    private final BooleanSupplier isDiskShort;
    private final BooleanSupplier waitsForImport;
    private final PeerWatermarks watermarks;
    private final Supplier<ComparisonStatus> comparison;
    private final RaftNode raft;
    private final RaftAdmin group;
    private final Function<AdminRequest, AdminReply> operator;

    public PeerRequestHandler(
            DataDirectory data,
            StanchionStateMachine machine,
            RaftNode raft,
            RaftAdmin group,
            VoterAdmission membership,
            Discovery discovery,
            ClusterRebuilder rebuilder,
            ConfigurationRelay relay,
            JoinValidator joinValidator,
            PeerWatermarks watermarks,
            Supplier<String> notReadyReason,
            BooleanSupplier isDiskShort,
            BooleanSupplier waitsForImport,
            Supplier<ComparisonStatus> comparison,
            Function<AdminRequest, AdminReply> operator) {
        this.operator = operator;
        this.watermarks = watermarks;
        this.raft = raft;
        this.group = group;
        this.data = data;
        this.machine = machine;
        this.membership = membership;
        this.discovery = discovery;
        this.rebuilder = rebuilder;
        this.relay = relay;
        this.joinValidator = joinValidator;
        this.notReadyReason = notReadyReason;
        this.isDiskShort = isDiskShort;
        this.waitsForImport = waitsForImport;
        this.comparison = comparison;
    }

    @Override
    public CompletableFuture<ByteString> append(ByteString batch) {
        return raft.submit(batch)
                .thenCompose(answer -> answer instanceof Answer.Applied applied
                        ? CompletableFuture.completedFuture(applied.reply().toByteString())
                        : CompletableFuture.failedFuture(new IOException(((Answer.Unavailable) answer).reason())));
    }

    @Override
    public Checkpoint newCheckpoint() throws IOException {
        return machine.newCheckpoint();
    }

    @Override
    public BackupSource backups() {
        return new ReplicaBackupSource(data, machine, raft, isDiskShort);
    }

    @Override
    public PeerStateReply peerState(String nodeId, String directoryId) throws IOException {
        boolean isAwaited = data.awaits(nodeId);
        return PeerStateReply.newBuilder()
                .setAwaited(isAwaited)
                .setKnown(!isAwaited && data.remember(nodeId, directoryId))
                .setNodeId(data.nodeId())
                .setGroupId(discovery.groupId())
                .setDirectoryId(data.directoryId())
                .setKeyCheck(data.keyCheck())
                .setLeader(raft.leader())
                .addAllMembers(members())
                .setCommitted(raft.isGroupCommitted())
                .setLog(raft.logReport())
                .setRebuildAdvice(rebuilder.advice())
                .setQuarantineReason(data.quarantineReason())
                .setWaitsForImport(waitsForImport.getAsBoolean())
                .build();
    }

    @Override
    public PeerStateReply exchangeWatermark(String nodeId, String directoryId, Watermark reported) throws IOException {
        PeerStateReply.Builder reply =
                PeerStateReply.newBuilder().setWatermark(watermarks.exchange(nodeId, directoryId, reported));
        raft.matched(nodeId).ifPresent(reply::setMatched);
        return reply.build();
    }

    @Override
    public void onConfiguration(String nodeId, ByteString entry) throws IOException {
        relay.receive(nodeId, entry);
    }

    @Override
    public NodeReport discover(NodeReport caller) throws IOException {
        return discovery.answer(caller);
    }

    @Override
    public void removeVoter(String nodeId) throws IOException {
        running().removeVoter(nodeId);
    }

    @Override
    public void addVoter(Member place) throws IOException {
        GroupMember member = GroupMember.of(place);
        joinValidator.refuseOutdated("node " + member.nodeId(), place.getFeatureLevel());
        if (place.getMoved()) {
            running().move(member);
        } else if (place.getDiscovered()) {
            running().admit(member);
        } else {
            running().add(member);
        }
    }

    @Override
    public ChangeReply change(ChangeRequest request) {
        ChangeReply.Builder reply = ChangeReply.newBuilder();
        if (request.hasRebuild()) {
            return rebuildFrom(request.getRebuild());
        } else if (!raft.isStarted()) {
            return reply.setNotLeader(true).setError("starting").build();
        }
        try {
            reply.setDone(make(request));
        } catch (RaftAdmin.NotLeaderException e) {
            reply.setNotLeader(true).setError(String.valueOf(e.getMessage()));
            leader().ifPresent(reply::setLeader);
        } catch (RaftAdmin.TooSoonException e) {
            reply.setTooSoon(true).setError(String.valueOf(e.getMessage()));
        } catch (JoinValidator.NotStartedException e) {
            reply.setNodeNotStarted(true).setError(String.valueOf(e.getMessage()));
        } catch (IOException | RuntimeException e) {
            reply.setError(String.valueOf(e.getMessage()));
        }
        return reply.build();
    }

    private ChangeReply rebuildFrom(String nodeId) {
        ChangeReply.Builder reply = ChangeReply.newBuilder();
        if (!nodeId.equals(data.nodeId())) {
            membership
                    .addressOf(nodeId)
                    .ifPresent(node -> reply.setNotLeader(true).setLeader(node.toProto()));
            return reply.setError(
                            "this is node " + data.nodeId() + "; name the address of node " + nodeId + " with --peer")
                    .build();
        }
        try {
            rebuilder.rebuild();
            reply.setDone("node " + nodeId + " restarts as the only member; the empty nodes join it by themselves");
        } catch (IOException e) {
            reply.setError(String.valueOf(e.getMessage()));
        }
        return reply.build();
    }

    private String make(ChangeRequest request) throws IOException {
        RaftAdmin group = running();
        switch (request.getChangeCase()) {
            case ADD -> {
                GroupMember joining = GroupMember.of(request.getAdd());
                group.add(joining, joinValidator);
                return "node " + joining + " is a member";
            }
            case REMOVE -> {
                group.remove(request.getRemove());
                return "node " + request.getRemove() + " is no member any more";
            }
            case REPLACE -> {
                GroupMember joining = GroupMember.of(request.getReplace().getBy());
                group.replace(request.getReplace().getOld(), joining, joinValidator);
                return "node " + joining + " is a member in place of "
                        + request.getReplace().getOld();
            }
            case TRANSFER -> {
                return "node " + group.transfer(request.getTransfer()) + " leads";
            }
            default -> throw new IOException("this version does not know the change that is asked for");
        }
    }

    private Optional<Member> leader() {
        return members().stream()
                .filter(member -> member.getNodeId().equals(raft.leader()))
                .findFirst();
    }

    private List<Member> members() {
        return raft.members().stream().map(GroupMember::toProto).toList();
    }

    @Override
    public StatusReply status() {
        ComparisonStatus compared = comparison.get();
        StatusReply.Builder reply = StatusReply.newBuilder()
                .setNodeId(data.nodeId())
                .setVersion(ProgramName.VERSION)
                .setFeatureLevel(FeatureLevel.known())
                .setNotReadyReason(notReadyReason.get())
                .setDiskLow(isDiskShort.getAsBoolean())
                .setFoundedNanos(machine.view().foundedNanos())
                .setAlarm(data.alarm())
                .setEqualIndex(compared.equalIndex())
                .setDisagreement(compared.disagreement());
        if (raft.isStarted()) {
            reply.setRole(raft.role())
                    .setLeader(raft.leader())
                    .addAllMembers(members())
                    .setSelf(membership.localMember().toProto())
                    .setWaiting(membership.waitsToBeAdded())
                    .setAppliedIndex(Math.max(0, raft.appliedIndex()));
        }
        if (reply.getMembersCount() == 0) {
            reply.addAllMembers(membership.reportedMembers().stream()
                    .map(GroupMember::toProto)
                    .toList());
        }
        return reply.build();
    }

    @Override
    public AdminReply onAdminRequest(AdminRequest request) {
        return operator.apply(request);
    }

    private RaftAdmin running() throws IOException {
        if (!raft.isStarted()) {
            throw new IOException("starting");
        }
        return group;
    }
}
