package io.quorate.port;

import java.util.ArrayList;
import java.util.List;
import org.apache.jute.Record;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.jspecify.annotations.Nullable;

/** A request: its type and its record. */
record Sent(int type, @Nullable Record body) {

    @Override
    public String toString() {
        if (!(body instanceof MultiOperationRecord multi)) {
            return type + " " + String.valueOf(body).strip();
        }
        List<String> items = new ArrayList<>();
        for (Op op : multi) {
            items.add(op.getType() + " " + op.toRequestRecord().toString().strip());
        }
        return type + " " + items;
    }
}
