package io.stanchion.node.raft;

import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;

/** Decides what may enter the log, on behalf of a store behind it. {@code Refusal.Code.NONE} admits. Called on any thread; must not block. */
public interface StoreAdmissionPolicy {
    StoreAdmissionPolicy NONE = new StoreAdmissionPolicy() {
        @Override
        public Refusal.Code publishRefusal() {
            return Refusal.Code.NONE;
        }

        @Override
        public Refusal.Code refusalOf(String channel, long recordBytes) {
            return Refusal.Code.NONE;
        }

        @Override
        public Refusal.Code refusalOf(CommandProto command) {
            return Refusal.Code.NONE;
        }
    };

    /** Why no message can be stored at present. */
    Refusal.Code publishRefusal();

    /** Why this message can never be stored. */
    Refusal.Code refusalOf(String channel, long recordBytes);

    /** Why the result of this command can never be stored. */
    Refusal.Code refusalOf(CommandProto command);
}
