package io.quorate.embedded.internal.zookeeper;

/**
 * The header before each operation of ZooKeeper's requests {@code multi} and {@code multiRead}, and before each result
 * of their replies.
 *
 * @param type the type of the item
 * @param done whether there is no item any more
 */
record MultiHeader(int type, boolean done) {

    private static final int END = -1;

    static MultiHeader read(RecordInput input) {
        int type = input.int32();
        boolean done = input.flag();
        input.int32();
        return new MultiHeader(type, done);
    }

    static void write(RecordOutput output, int type, int error) {
        output.int32(type);
        output.flag(false);
        output.int32(error);
    }

    static void writeError(RecordOutput output, int error) {
        write(output, OpCode.ERROR, error);
        output.int32(error);
    }

    static void writeEnd(RecordOutput output) {
        output.int32(END);
        output.flag(true);
        output.int32(END);
    }
}
