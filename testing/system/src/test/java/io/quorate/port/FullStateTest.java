package io.quorate.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.BackendUnavailableException.Reason;
import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.config.ConfigUpdate;
import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.EnsembleOptions;
import io.quorate.embedded.ZooKeeperPort;
import io.quorate.embedded.internal.session.Environment;
import io.quorate.queue.TaskQueue;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.proto.CreateRequest;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A new client empties a state that is above its limit: that of the port, or that of a smaller heap. */
@Timeout(120)
final class FullStateTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Bytes LARGE = Bytes.of(new byte[16_000]);

    private final AtomicLong heapBytes = new AtomicLong(26 << 20);

    private final Environment environment = new Environment() {
        @Override
        public long heapBytes(int member) {
            return heapBytes.get();
        }
    };

    private static TaskQueue queue(Quorate client) {
        return TaskQueue.builder("work").build(client);
    }

    private static void fill(EmbeddedEnsemble ensemble) throws InterruptedException {
        try (Quorate client = Quorate.open(ensemble.backend())) {
            client.configPublisher("old").publish(ConfigUpdate.create().set("key", "value"));
            queue(client).put(Bytes.utf8("small"));
            assertThatThrownBy(() -> {
                        for (int i = 0; i < 1_000; i++) {
                            queue(client).put(LARGE);
                        }
                    })
                    .matches(Reason.STORAGE_FULL::isReasonOf);
        }
    }

    @ParameterizedTest
    @CsvSource({"true, false", "true, true", "false, true"})
    void newClientEmptiesTheState(boolean usesPort, boolean heapShrinks) throws Exception {
        try (EmbeddedEnsemble ensemble = EmbeddedEnsemble.of(
                        EnsembleOptions.builder(1).build(), (plain, controls) -> environment)
                .start()) {
            fill(ensemble);
            if (heapShrinks) {
                ensemble.stop(1);
                heapBytes.set(24 << 20);
                ensemble.start(1);
            }
            try (ZooKeeperPort port = ensemble.openZooKeeperPort();
                    Quorate client = usesPort
                            ? Quorate.open("zookeeper://" + port.connectString())
                            : Quorate.open(ensemble.backend());
                    RawConnection other = RawConnection.open(port.connectString())) {
                TaskQueue queue = queue(client);
                assertThatThrownBy(() -> queue.put(Bytes.EMPTY)).matches(Reason.STORAGE_FULL::isReasonOf);
                assertThat(other.call(
                                ZooDefs.OpCode.create, new CreateRequest("/a", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, 0)))
                        .as("old clients know no better code")
                        .isEqualTo(Code.BADARGUMENTS.intValue());

                client.lock("cleanup").acquire(TIMEOUT).close();
                queue.take(TIMEOUT).release();
                assertThat(client.configPublisher("old").delete()).isTrue();
                for (int i = 0; i < 48; i++) {
                    queue.poll(TIMEOUT).orElseThrow().done();
                }

                queue.put(LARGE);
            }
        }
    }
}
