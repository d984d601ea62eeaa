package io.quorate.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorate.Admin;
import io.quorate.AuditRecord;
import io.quorate.Bytes;
import io.quorate.Quorate;
import io.quorate.SessionId;
import io.quorate.breaker.CircuitBreaker;
import io.quorate.config.ConfigUpdate;
import io.quorate.embedded.EnsembleMember;
import io.quorate.embedded.EnsembleMemberMXBean;
import io.quorate.embedded.MemberOptions;
import io.quorate.inspector.Inspector;
import io.quorate.inspector.InspectorOptions;
import io.quorate.job.Schedule;
import io.quorate.job.ScheduledJob;
import io.quorate.queue.TaskQueue;
import io.quorate.support.Gate;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** Lists the entrances of operators. A new one fails here until it leaves a record, or is listed as no intervention. */
@Gate
@SuppressWarnings("NullAway.Init")
final class AuditedEntrancesTest {

    private static final Duration LIMIT = Duration.ofMinutes(1);

    /** These commands read, serve, repair the files of a stopped member, or hold a lock as any client does. */
    private static final String OTHER_COMMANDS = "lock|lead|serve|inspect|who|shards|groups|services|audit|tree|members"
            + "|backup|log (check|dump|salvage)|generate-completion|\\w+ (list|show)|config (get|watch|export|history|diff|status)";

    private static final String READING_METHODS =
            "watch.*|asOperator|context|auditLog|describe|place|placeName|catalog|sessions|backend";

    @TempDir
    Path directory;

    private final Set<String> covered = new HashSet<>();
    private final HttpClient http = HttpClient.newHttpClient();
    private Path settings;
    private EnsembleMember member;
    private Quorate shop;
    private int reasons;

    record Limits(int cart) {}

    @BeforeEach
    void start() throws Exception {
        settings = TestBackends.memberSettings(directory);
        open();
        shop.configPublisher("limits").publish(ConfigUpdate.create().set("cart", "1"));
        shop.watchConfig("limits", Limits.class).await(LIMIT);
        ScheduledJob.builder("report", Schedule.every(Duration.ofDays(1)))
                .task(run -> {})
                .build(shop)
                .pause("not yet");
    }

    private void open() throws Exception {
        member = EnsembleMember.of(MemberOptions.load(settings)).start();
        assertThat(member.awaitServing(LIMIT)).isTrue();
        shop = Quorate.builder().ownerName("shop").operationTimeout(LIMIT).open(member.backend());
    }

    @AfterEach
    void stop() {
        shop.close();
        member.close();
    }

    @Test
    void eachChangingCommandLeavesOneRecord() throws Exception {
        command("evict", "orders", "--token", shop.lock("orders").acquire().token());
        command("job resume", "report");
        command("job pause", "report");
        command("job run", "report");
        command("breaker override", "bank", "forced-open", "--new");
        command("breaker clear", "bank");
        command("semaphore override", "exports", 0, "--new");
        command("semaphore clear", "exports");
        command("config publish", "limits", "cart=2");
        command("config apply", "limits", Files.writeString(directory.resolve("limits.properties"), "cart=3"));
        command("config rollback", "limits", 1);
        command("config promote", "limits", canary());
        canary();
        command("config withdraw", "limits");
        command("config delete", "limits", "--force", "--save-in", directory);
        TaskQueue mails = TaskQueue.builder("mails").maxDeliveries(1).build(shop);
        mails.put(Bytes.utf8("hello"));
        command("task retry", "mails", setAside(mails));
        command("task discard", "mails", setAside(mails), "--save-in", directory);
        try (Quorate other = Quorate.open(member.backend())) {
            command("session end", sessionOf(other));
        }
        command("member", "observe", 2, "127.0.0.1:1", "--config", settings);
        command("member", "remove", 2, "--config", settings);
        assertThat(shop.admin().auditLogAsync().join().get(0).statedClient()).contains("with the cluster key");
        stop();
        run("recover", directory.resolve("data"), "--clients-stopped", "--yes");
        open();
        assertOneRecord("recover", "ana");

        // AuditTransferTest and BackupTest check the records of these.
        covered.addAll(List.of("restore", "move"));
        assertThat(Commands.names().filter(name -> !name.matches(OTHER_COMMANDS)))
                .containsExactlyInAnyOrderElementsOf(covered);
    }

    @Test
    void eachActionOfTheInspectorLeavesOneRecord() throws Exception {
        InspectorOptions options = InspectorOptions.builder()
                .actions(true)
                .configValues(true)
                .configCheckTimeout(LIMIT)
                .build();
        CircuitBreaker.overrideByName(
                shop, "report", CircuitBreaker.ManualOverride.disabled("new", Duration.ofDays(1)));
        long token = shop.lock("orders").acquire().token();
        try (Inspector page = Inspector.start(shop, options);
                Quorate other = Quorate.open(member.backend())) {
            assertThat(rows(page, "LOCK")).contains("orders");
            act(page, "ask", "orders", "kind", "LOCK");
            act(page, "evict", "orders", "kind", "LOCK", "token", token);
            for (String action : List.of("resume", "pause", "run", "open", "disable", "clear")) {
                act(page, action, "report");
            }
            shop.semaphore("exports", 4).setPermits(0);
            assertThat(rows(page, "SEMAPHORE")).contains("exports", "\"override\":0");
            act(page, "clear-permits", "exports");
            assertThat(shop.semaphore("exports", 4).permitsOverride()).isEmpty();
            act(page, "publish", "limits", "base", 1, "set:cart", 2);
            act(page, "rollback", "limits", "revision", 1);
            act(page, "promote", "limits", "base", 3, "revision", canary());
            act(page, "withdraw", "limits", "revision", canary());
            act(page, "end", Long.toHexString(sessionOf(other).value()));
            assertThat(rows(page, "AUDIT")).contains("session end", "ana (inspector)");
        }

        String source = Files.readString(Path.of("../inspector/src/main/java/io/quorate/inspector/Actions.java"));
        assertThat(Pattern.compile("case \"(.*?)\" ->")
                        .matcher(source)
                        .results()
                        .flatMap(labels -> Stream.of(labels.group(1).split("\", \""))))
                .hasSameElementsAs(covered);
    }

    @Test
    void eachChangingMethodOfAdminLeavesOneRecord() throws Exception {
        shop.lock("orders").acquire();
        ana().evict(shop.lock("orders").view().holder().orElseThrow());
        assertOneRecord("evict", "ana");
        try (Quorate other = Quorate.open(member.backend())) {
            SessionId session = sessionOf(other);
            ana().endSession(session);
            ana().endSession(session);
            assertOneRecord("endSession", "ana");
        }
        shop.atomicLong("visits").addAndGet(1);
        ana().delete(Admin.Kind.ATOMIC_LONG, "visits");
        assertOneRecord("delete", "ana");

        assertThat(methods(Admin.class)
                        .map(name -> name.replace("Async", ""))
                        .filter(name -> !name.matches(READING_METHODS)))
                .hasSameElementsAs(covered);
        assertThat(methods(EnsembleMemberMXBean.class))
                .as("JMX changes nothing")
                .allMatch(name -> name.matches("(get|is)[A-Z].*"));
    }

    @Test
    void auditCommandFiltersAndCallsNamesStated() {
        run("job resume", "report");

        assertThat(run("audit"))
                .contains("STATED OPERATOR", "ana", "paused by shop: not yet", "job pause", "not proven");
        assertThat(run("audit", "--limit", 1, "--json"))
                .contains("\"statedOperator\"", "job resume", "--limit 2")
                .doesNotContain("job pause");
        assertThat(run("audit", "--since", "24h")).contains("job pause");
        assertThat(run("audit", "--since", "2999-01-01T00:00Z")).doesNotContain("job resume");
    }

    private static Stream<String> methods(Class<?> type) {
        return Stream.of(type.getDeclaredMethods())
                .filter(method -> Modifier.isPublic(method.getModifiers()))
                .map(Method::getName);
    }

    private static SessionId sessionOf(Quorate client) throws InterruptedException {
        client.lock("other").acquire();
        return client.context().session().join().id();
    }

    private static String setAside(TaskQueue queue) throws InterruptedException {
        queue.take(LIMIT).close();
        return await().atMost(LIMIT)
                .until(() -> queue.view().setAside(), tasks -> !tasks.isEmpty())
                .get(0)
                .id();
    }

    private long canary() throws InterruptedException {
        return shop.configPublisher("limits")
                .publish(ConfigUpdate.create().set("cart", "9").asCanaryFor(List.of("shop")))
                .revision();
    }

    private String reason() {
        return "incident " + reasons;
    }

    private Admin ana() {
        return shop.admin().asOperator("ana", reason());
    }

    private void assertOneRecord(String entrance, String operator) {
        assertThat(shop.admin().auditLogAsync().join())
                .as(entrance)
                .filteredOn(record -> record.reason().endsWith(reason()))
                .extracting(AuditRecord::statedOperator)
                .containsExactly(operator);
        covered.add(entrance);
        reasons++;
    }

    private void command(String name, Object... arguments) {
        run(name, arguments);
        assertOneRecord(name, "ana");
    }

    private String run(String name, Object... arguments) {
        List<String> all = new ArrayList<>(List.of(name.split(" ")));
        Stream.of(arguments).map(String::valueOf).forEach(all::add);
        all.addAll(List.of("--operator", "ana", "--reason", reason()));
        if (!name.matches("member|recover")) {
            all.add("--uri=embedded:");
        }
        Commands.Result result = Commands.run((builder, uri) -> builder.open(member.backend()), all.toArray());
        assertThat(result.status()).as("%s: %s", all, result).isZero();
        return result.printed();
    }

    private String rows(Inspector page, String section) throws Exception {
        return send(HttpRequest.newBuilder(page.uri().resolve("api/rows?section=" + section)));
    }

    private void act(Inspector page, String action, String name, Object... pairs) throws Exception {
        Map<String, String> order = new HashMap<>(
                Map.of("action", action, "name", name, "confirmed", name, "operator", "ana", "reason", reason()));
        for (int i = 0; i < pairs.length; i += 2) {
            order.put(pairs[i].toString(), pairs[i + 1].toString());
        }
        send(HttpRequest.newBuilder(page.uri().resolve("api/act"))
                .header("X-Quorate-Token", page.operatorUri().getFragment().substring("token=".length()))
                .POST(HttpRequest.BodyPublishers.ofString(JsonMapper.shared().writeValueAsString(order))));
        assertOneRecord(action, "ana (inspector)");
    }

    private String send(HttpRequest.Builder request) throws Exception {
        HttpResponse<String> answer = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
        return answer.body();
    }
}
