package io.quorate.samples.quorum;

import io.quorate.samples.quorum.MemberProcess.Line;
import io.quorate.samples.support.MemberFiles;
import io.quorate.samples.support.Timeline;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Three processes form a quorum without any server, and count under one lock. The leader is killed with SIGKILL while
 * it holds the lock, and the other two continue.
 */
public final class ThreeProcesses {

    static final int MEMBERS = 3;
    private static final Duration LIMIT = Duration.ofMinutes(2);

    private final Timeline timeline = new Timeline();
    private final BlockingQueue<Line> lines = new LinkedBlockingQueue<>();
    private final List<Integer> counted = new ArrayList<>();
    private final Set<MemberProcess> finished = new HashSet<>();
    private final Set<MemberProcess> ended = new HashSet<>();
    private @Nullable MemberProcess killed;

    private ThreeProcesses() {}

    /** Starts the processes, prints what they do, and fails unless they count each number once. */
    public static void main(String[] args) throws Exception {
        if (args.length > 0) {
            throw new IllegalArgumentException("this sample takes no arguments: it starts a quorum of its own");
        }
        new ThreeProcesses().run();
    }

    private void run() throws Exception {
        timeline.tell("demo", "starts three processes that count to %d under one lock", CountingMember.GOAL);
        try (MemberFiles files = MemberFiles.write(MEMBERS);
                MemberProcess one = start(1, files);
                MemberProcess two = start(2, files);
                MemberProcess three = start(3, files)) {
            while (finished.size() < MEMBERS - 1) {
                hear(next());
            }
            // All at once, so that none waits for a quorum to close its session.
            for (MemberProcess member : List.of(one, two, three)) {
                member.endInput();
            }
            while (ended.size() < MEMBERS) {
                hear(next());
            }
        }
        check();
    }

    private MemberProcess start(int id, MemberFiles files) throws IOException {
        return MemberProcess.start(id, files.properties(id), lines);
    }

    private Line next() throws InterruptedException {
        Line line = lines.poll(LIMIT.toSeconds(), TimeUnit.SECONDS);
        if (line == null) {
            throw new IllegalStateException("none of the processes has said anything for " + LIMIT);
        }
        return line;
    }

    private void hear(Line line) {
        MemberProcess member = line.from();
        if (line.isLast()) {
            ended.add(member);
            if (!member.equals(killed)
                    && !(finished.contains(member) && line.text().equals(MemberProcess.ENDED_WELL))) {
                throw new IllegalStateException(member.name() + " " + line.text() + ", but was not killed");
            }
        } else if (line.text().equals(CountingMember.DONE)) {
            finished.add(member);
        } else {
            show(member, line.text());
        }
    }

    private void show(MemberProcess member, String text) {
        timeline.tell(member.name(), text);
        if (text.startsWith(CountingMember.HOLDS)) {
            killed = member;
            member.kill();
            timeline.tell("demo", "kills %s with SIGKILL; its lock is free when its session times out", member.name());
        } else if (text.startsWith(CountingMember.COUNTS)) {
            counted.add(Integer.valueOf(text.split(" ", -1)[1]));
        }
    }

    private void check() {
        List<Integer> expected =
                IntStream.rangeClosed(1, CountingMember.GOAL).boxed().toList();
        if (killed == null || !counted.stream().sorted().toList().equals(expected)) {
            throw new IllegalStateException("one process should have been killed, and each number up to "
                    + CountingMember.GOAL + " counted once, but these were: " + counted);
        }
        timeline.tell("demo", "has reached %d: nothing was lost, nothing happened twice", CountingMember.GOAL);
    }
}
