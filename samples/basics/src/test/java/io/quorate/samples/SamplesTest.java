package io.quorate.samples;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.samples.barrier.ImportInParts;
import io.quorate.samples.barrier.LoadTest;
import io.quorate.samples.breaker.ReconfiguredBreaker;
import io.quorate.samples.breaker.SharedBreaker;
import io.quorate.samples.config.LiveConfiguration;
import io.quorate.samples.custom.PageViews;
import io.quorate.samples.custom.PrintJobs;
import io.quorate.samples.discovery.BalancedCalls;
import io.quorate.samples.group.FirstGroup;
import io.quorate.samples.group.SharedWork;
import io.quorate.samples.job.ScheduledReport;
import io.quorate.samples.leader.FirstLatch;
import io.quorate.samples.leader.LeaderAddress;
import io.quorate.samples.leader.LeaderOnlyJob;
import io.quorate.samples.lock.EachBackend;
import io.quorate.samples.lock.GuardedWrite;
import io.quorate.samples.lock.HangingTask;
import io.quorate.samples.lock.LimitedJobs;
import io.quorate.samples.lock.MoneyTransfer;
import io.quorate.samples.lock.PoliteHolder;
import io.quorate.samples.lock.SharedCatalog;
import io.quorate.samples.metrics.MeteredClient;
import io.quorate.samples.queue.FirstTaskQueue;
import io.quorate.samples.queue.LabelPrinters;
import io.quorate.samples.quorum.UnmodifiedClient;
import io.quorate.samples.support.BackendArgument;
import io.quorate.samples.support.JavaProcess;
import io.quorate.samples.support.SampleServer;
import io.quorate.samples.value.TicketSale;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs each sample as a user would, on each backend by its one argument, and looks at what it tells. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SamplesTest {

    private static final Pattern BEGINNING = Pattern.compile("(?:ana|ben) begins job (\\d+), which takes (\\d).*");
    private static final Pattern END = Pattern.compile("(?:ana|ben) ends job (\\d+)");

    private SampleServer server = new SampleServer("zookeeper://not.started.yet", Duration.ZERO, List.of());

    @BeforeAll
    void startServer() throws Exception {
        server = SampleServer.start();
    }

    @AfterAll
    void stopServer() throws Exception {
        server.close();
    }

    Stream<String> backends() {
        return Stream.of("embedded:", server.uri());
    }

    @Test
    void unmodifiedClientOutlivesTheLeader() throws Exception {
        assertThat(Output.of(() -> UnmodifiedClient.main(new String[0]))).containsExactly("Hello");
    }

    @ParameterizedTest
    @MethodSource("backends")
    void guardedWritePacksTheOrder(String uri) throws Exception {
        assertThat(Output.of(() -> GuardedWrite.main(new String[] {uri})))
                .anyMatch(line -> line.matches("Packed order 42 under token \\d+"));
    }

    @ParameterizedTest
    @MethodSource("backends")
    void urgentPrintJobOvertakesTheOthers(String uri) throws Exception {
        assertThat(Output.of(() -> PrintJobs.main(new String[] {uri})))
                .map(line -> line.replaceAll("Printed the (.*) under token \\d+", "$1"))
                .containsExactly("test page", "invoice", "newsletter", "manual");
    }

    @ParameterizedTest
    @MethodSource("backends")
    void pageViewsOfTwoServersAddUp(String uri) throws Exception {
        assertThat(Output.of(() -> PageViews.main(new String[] {uri}))).endsWith("The page has 1000 new views");
    }

    /** Runs a process of its own, which deletes its files when it ends. */
    @Test
    void sameLockIsHeldOnEachBackend(@TempDir Path directory) throws Exception {
        Process process = JavaProcess.builder(List.of("-Djava.io.tmpdir=" + directory, EachBackend.class.getName()))
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();

        assertThat(process.inputReader().lines())
                .hasSize(5)
                .startsWith(
                        "The lock was held in memory",
                        "The lock was held on disk",
                        "The lock was held on ZooKeeper",
                        "The lock was held on ZooKeeper, by somebody it knows")
                .last()
                .asString()
                .contains("zookeeper.client.secure")
                .doesNotContain("hunter2");
        assertThat(process.waitFor()).isZero();
        assertThat(directory).isEmptyDirectory();
    }

    @ParameterizedTest
    @MethodSource("backends")
    void meteredClientCountsByFamily(String uri) throws Exception {
        assertThat(Output.of(() -> MeteredClient.main(new String[] {uri})))
                .containsExactly("locks.acquired of orders: 3", "locks.acquired of report: 1");
    }

    @ParameterizedTest
    @MethodSource("backends")
    void lockOfATaskThatHangsIsGivenBack(String uri) throws Exception {
        assertThat(Output.of(() -> HangingTask.main(new String[] {uri})))
                .containsExactly("The report takes too long: somebody else may try", "The lock is free: true");
    }

    @ParameterizedTest
    @MethodSource("backends")
    void firstLatchLeads(String uri) throws Exception {
        assertThat(Output.of(() -> FirstLatch.main(new String[] {uri})))
                .singleElement()
                .asString()
                .matches("Leads billing in term \\d+");
    }

    @ParameterizedTest
    @MethodSource("backends")
    void callerFindsTheAddressOfTheLeader(String uri) throws Exception {
        assertThat(Output.of(() -> LeaderAddress.main(new String[] {uri})))
                .containsExactly("Sends the invoice to 10.0.0.7:8080");
    }

    @ParameterizedTest
    @MethodSource("backends")
    void firstGroupHasOneMember(String uri) throws Exception {
        assertThat(Output.of(() -> FirstGroup.main(new String[] {uri}))).containsExactly("Works at 10.0.0.7:8080");
    }

    @ParameterizedTest
    @MethodSource("backends")
    void monitorSeesWorkersComeAndGo(String uri) throws Exception {
        // The lines of the listener may be missing, because it gets changes merged if it is slow.
        assertThat(Output.ofTimeline(() -> SharedWork.main(new String[] {uri})))
                .containsSubsequence("monitor sees ana", "monitor sees ana and ben", "monitor sees no worker");
    }

    @ParameterizedTest
    @MethodSource("backends")
    void firstTaskIsDone(String uri) throws Exception {
        assertThat(Output.of(() -> FirstTaskQueue.main(new String[] {uri}))).containsExactly("Label of order 42");
    }

    @ParameterizedTest
    @MethodSource("backends")
    void labelsArePrintedAlthoughOneWorkerStopsAndOneTaskIsBad(String uri) throws Exception {
        assertThat(Output.ofTimeline(() -> LabelPrinters.main(new String[] {uri})))
                .contains(
                        "ana begins order 1, and stops before it is done",
                        "ben has printed order 1 in delivery 2",
                        "ben gives a task back: there is an order without an address",
                        "ben has printed order 2 in delivery 1",
                        "shop deletes 'an order without an address', which failed 2 times");
    }

    @ParameterizedTest
    @MethodSource("backends")
    void eachSeatIsSoldOnce(String uri) throws Exception {
        assertThat(Output.of(() -> TicketSale.main(new String[] {uri})).stream()
                        .map(line -> line.replaceAll("order \\d+", "order N")))
                .containsExactly(
                        "ana sells seat 1 as order N",
                        "ben sells seat 2 as order N",
                        "The price is 25.00 from now on",
                        "ana sells seat 3 as order N",
                        "ben has no seat left");
    }

    @ParameterizedTest
    @MethodSource("backends")
    void callsAvoidInstancesThatAreGone(String uri) throws Exception {
        List<String> lines = Output.ofTimeline(() -> BalancedCalls.main(new String[] {uri}));

        assertThat(lines)
                .startsWith(
                        "caller has answers of [ana, ben, cleo], and 0 failures",
                        "ben was shut down",
                        "caller has answers of [ana, cleo], and 0 failures",
                        "cleo has crashed")
                .hasSize(6);
        // The connection that was open when cleo crashed may fail with another exception than the next attempt.
        assertThat(lines.get(4)).matches("caller has answers of \\[ana], and [1-6] failures");
    }

    @ParameterizedTest
    @MethodSource("backends")
    void jobIsDoneByTheLeaderOnlyAndTakenOverWhenItIsShutDown(String uri) throws Exception {
        List<String> lines = Output.ofTimeline(() -> LeaderOnlyJob.main(new String[] {uri}));

        assertThat(lines)
                .containsSubsequence(
                        "ana writes the report",
                        "ben offers to do the job, too",
                        "ana is shut down",
                        "ben writes the report");
        int handOver = Output.indexOf(lines, "ben leads");
        assertThat(lines.subList(handOver, lines.size()))
                .as("she had stopped before he began")
                .noneMatch(line -> line.startsWith("ana writes"));
        assertThat(lines.subList(0, handOver)).noneMatch(line -> line.startsWith("ben writes"));
    }

    @ParameterizedTest
    @MethodSource("backends")
    void reportIsWrittenOnceForEachDueTime(String uri) throws Exception {
        List<String> lines = Output.ofTimeline(() -> ScheduledReport.main(new String[] {uri}));

        List<String> dueTimes = lines.stream()
                .filter(line -> line.contains(" writes the report of "))
                .map(line -> line.substring(line.lastIndexOf(' ')))
                .toList();
        assertThat(dueTimes).hasSizeGreaterThanOrEqualTo(3).isSorted().doesNotHaveDuplicates();
        assertThat(lines)
                .anyMatch(line -> line.startsWith("ana writes"))
                .anyMatch(line -> line.startsWith("ben writes"))
                .anyMatch(line -> line.matches("history SUCCEEDED on (ana|ben)"));
    }

    @ParameterizedTest
    @MethodSource("backends")
    void importReportsWhenAllPartsAreThere(String uri) throws Exception {
        assertThat(Output.of(() -> ImportInParts.main(new String[] {uri})))
                .containsExactly("Imports customers", "Imports orders", "Imports payments", "All parts are there");
    }

    @ParameterizedTest
    @MethodSource("backends")
    void loadGeneratorsMeasureTogether(String uri) throws Exception {
        assertThat(Output.ofTimeline(() -> LoadTest.main(new String[] {uri})).stream()
                        .map(line -> line.substring(line.indexOf(' ') + 1)))
                .containsExactly(
                        "is ready",
                        "is ready",
                        "is ready",
                        "measures",
                        "measures",
                        "measures",
                        "reports",
                        "reports",
                        "reports");
    }

    @ParameterizedTest
    @MethodSource("backends")
    void liveConfigurationRefusesABadValueAndRollsBack(String uri) throws Exception {
        List<String> lines = new ArrayList<>(Output.of(() -> LiveConfiguration.main(new String[] {uri})));

        // Whether the reason has arrived by then is a matter of moments.
        assertThat(lines.remove(Output.indexOf(lines, "status")))
                .matches("status 0 of 1 instances run revision \\d+; shop-1 kept \\d+.*");
        assertThat(lines)
                .containsExactly(
                        "runs Shop[pool=Pool[minSize=2, maxSize=8, timeout=PT30S], upload=10MiB, password=******]",
                        "changed [password, pool/maxSize, pool/minSize, upload]",
                        " ben publishes maxSize = 16",
                        "changed [pool/maxSize]",
                        "runs Pool[minSize=2, maxSize=16, timeout=PT30S]",
                        " ben publishes maxSize = 1",
                        "stopped [shop-1: pool: minSize is above maxSize]",
                        " ben forces it",
                        "refused [pool: minSize is above maxSize]",
                        "still Pool[minSize=2, maxSize=16, timeout=PT30S]",
                        "differs [pool/maxSize]",
                        " ana rolls back to what she published",
                        "changed [pool/maxSize]",
                        "runs Pool[minSize=2, maxSize=8, timeout=PT30S]");
    }

    @ParameterizedTest
    @MethodSource("backends")
    void thirdInstanceIsSparedByWhatTheOthersHaveLearned(String uri) throws Exception {
        List<String> lines = Output.ofTimeline(() -> SharedBreaker.main(new String[] {uri}));

        assertThat(lines)
                .containsSubsequence(
                        "ana is answered with 200",
                        "service breaks down",
                        "cleo is refused, state open by CLUSTER",
                        "cleo was spared: 0 requests of hers got through",
                        "service is repaired",
                        "cleo is answered with 200");
        List<Long> processes = Output.processes(lines);
        if (BackendArgument.isShared(uri)) {
            assertThat(processes)
                    .hasSize(3)
                    .doesNotHaveDuplicates()
                    .doesNotContain(ProcessHandle.current().pid())
                    .allSatisfy(pid -> assertThat(ProcessHandle.of(pid))
                            .as("is left behind")
                            .isEmpty());
        } else {
            assertThat(processes).isEmpty();
            assertThat(lines.get(0)).contains("no other process can reach it");
        }
    }

    @ParameterizedTest
    @MethodSource("backends")
    void breakerTakesANewConfigurationWhileItRuns(String uri) throws Exception {
        assertThat(Output.of(() -> ReconfiguredBreaker.main(new String[] {uri})))
                .containsExactly("The breaker opens at 0.5", "The breaker opens at 0.8 from now on");
    }

    @ParameterizedTest
    @MethodSource("backends")
    void writerWaitsForTheReadersAndReadsOnAfterTheChange(String uri) throws Exception {
        assertThat(Output.of(() -> SharedCatalog.main(new String[] {uri})).stream()
                        .map(line -> line.replaceAll("\\d+", "N"))
                        .toList())
                .containsExactly(
                        "ana reads N under token N",
                        "ben reads N at the same time, under token N",
                        "cleo waits to write until these have read: [ana, ben]",
                        "cleo changes the price under token N",
                        "cleo reads N under the same token, N, with no writer in between");
    }

    @ParameterizedTest
    @MethodSource("backends")
    void limitedJobsKeepTheLimit(String uri) throws Exception {
        List<String> lines = Output.ofTimeline(() -> LimitedJobs.main(new String[] {uri}));

        Map<String, Integer> running = new TreeMap<>();
        int begun = 0;
        for (String line : lines) {
            Matcher beginning = BEGINNING.matcher(line);
            Matcher end = END.matcher(line);
            if (beginning.matches()) {
                begun++;
                running.put(beginning.group(1), Integer.valueOf(beginning.group(2)));
            } else if (end.matches()) {
                assertThat(running.remove(end.group(1))).isNotNull();
            }
            assertThat(running.values().stream().mapToInt(Integer::intValue).sum())
                    .as("in use after: " + line)
                    .isLessThanOrEqualTo(4);
        }
        assertThat(begun).isEqualTo(8);
        assertThat(running).isEmpty();
        assertThat(lines).last().isEqualTo("all may use 6 units from now on");
    }

    @ParameterizedTest
    @MethodSource("backends")
    void moneyTransferKeepsTheSum(String uri) throws Exception {
        assertThat(Output.of(() -> MoneyTransfer.main(new String[] {uri}))).containsExactly("ana has 75, ben has 125");
    }

    @ParameterizedTest
    @MethodSource("backends")
    void politeHolderLetsGoWhenAsked(String uri) throws Exception {
        assertThat(Output.of(() -> PoliteHolder.main(new String[] {uri})))
                .containsExactly("operator asks: maintenance at noon", "operator holds the lock: true");
    }
}
