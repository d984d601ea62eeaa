package io.quorate.cli.recipes;

import io.quorate.Admin.Kind;
import io.quorate.Quorate;
import io.quorate.cli.connect.Subcommand;
import io.quorate.cli.output.Notices;
import io.quorate.job.JobControl;
import io.quorate.job.JobSnapshot;
import io.quorate.job.JobSnapshot.Outcome;
import io.quorate.job.JobSnapshot.ScheduleText;
import io.quorate.lease.Contender;
import io.quorate.lease.QueueView;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Shows scheduled jobs, runs one now, and pauses and resumes it. */
@Command(name = "job", description = "Shows scheduled jobs, runs one now, and pauses and resumes it.")
public final class JobCommand extends Subcommand.Group {

    private static final String NAME = "The name of the job, such as reports/hourly.";
    private static final QueueView NO_INSTANCE = new QueueView(List.of(), List.of());

    /** The time after its due time from which a run that has not begun is shown as overdue. */
    private static final Duration LATE = Duration.ofSeconds(10);

    @Command(description = "Lists all jobs.")
    int list() throws InterruptedException {
        try (Quorate quorate = parent.open()) {
            Map<String, QueueView> instances = Queues.read(quorate.admin().watchQueues(Kind.JOB));
            List<Map<String, Object>> rows = new ArrayList<>();
            Queues.read(quorate.admin().watchJobs()).forEach((name, job) -> {
                QueueView turns = instances.getOrDefault(name, NO_INSTANCE);
                Map<String, Object> row = new LinkedHashMap<>();
                row.put("name", name);
                row.put("state", state(job, turns));
                row.put("next", job.nextDueAt().<Object>map(due -> due).orElse(""));
                row.put(
                        "last",
                        job.runs().stream()
                                .filter(run -> run.outcome() != Outcome.RUNNING && run.outcome() != Outcome.SKIPPED)
                                .findFirst()
                                .map(JobCommand::outcome)
                                .orElse(""));
                row.put("instances", turns.all().size());
                rows.add(row);
            });
            parent.output().rows(rows);
            return 0;
        }
    }

    /** Returns the reason that delays the job's next run, if there is one. */
    private static String state(JobSnapshot job, QueueView turns) {
        if (job.pause().isPresent()) {
            return "paused";
        } else if (turns.all().isEmpty()) {
            return "no instance";
        } else if (job.running().isPresent()) {
            return "running";
        }
        return job.nextDueAt().filter(Instant.now().minus(LATE)::isAfter).isPresent() ? "overdue" : "waiting";
    }

    private static String outcome(JobSnapshot.Run run) {
        return run.outcome().name().toLowerCase(Locale.ROOT);
    }

    @Command(
            description =
                    "Shows when a job runs next, or why it does not, the instances that run it, and its latest runs.")
    int show(@Parameters(paramLabel = "NAME", description = NAME) String name) throws InterruptedException {
        try (Quorate quorate = parent.open()) {
            JobSnapshot job = existing(quorate, quorate.job(name));
            QueueView turns = Queues.read(quorate.admin().watchQueues(Kind.JOB)).getOrDefault(name, NO_INSTANCE);
            Map<String, Object> item = new LinkedHashMap<>();
            item.put("state", state(job, turns));
            item.put("schedule", job.schedule().map(ScheduleText::text).orElse("unknown"));
            job.schedule().flatMap(ScheduleText::zone).ifPresent(zone -> item.put("zone", zone));
            item.put("next", job.nextDueAt().<Object>map(due -> due).orElse("none"));
            job.pause().ifPresent(pause -> item.put("paused by", pause.by() + ": " + pause.reason()));
            // The instances are in the order in which they start the next runs.
            item.put("instances", turns.all().stream().map(JobCommand::row).toList());
            item.put("runs", job.runs().stream().map(JobCommand::row).toList());
            parent.output().item(item);
            return 0;
        }
    }

    private static Map<String, Object> row(Contender instance) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("instance", instance.owner());
        row.put("joined", instance.since());
        row.put("token", instance.token());
        return row;
    }

    private static Map<String, Object> row(JobSnapshot.Run run) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("due", run.dueAt());
        row.put("outcome", outcome(run));
        row.put("instance", run.instance());
        row.put(
                "took",
                switch (run.outcome()) {
                    case RUNNING -> Duration.between(run.startedAt(), Instant.now());
                    case LOST, SKIPPED -> "";
                    default -> run.took();
                });
        row.put("reason", run.reason());
        return row;
    }

    @Command(name = "run", description = "Lets one instance run the job as soon as it can, also if the job is paused.")
    int runNow(@Parameters(paramLabel = "NAME", description = NAME) String name) throws InterruptedException {
        try (Quorate quorate = parent.openForChange()) {
            JobControl job = quorate.job(name);
            existing(quorate, job);
            parent.notices().changing("job", "show", name);
            job.runNow();
            boolean isServed =
                    Queues.read(quorate.admin().watchQueues(Kind.JOB)).containsKey(name);
            parent.output()
                    .line(
                            isServed
                                    ? "asked for a run; see quorate job show " + name
                                    : "asked for a run, which begins when an instance of the application has started",
                            "requested");
            parent.notices().changed("the schedule stays as it is");
            return 0;
        }
    }

    @Command(
            description =
                    "Lets no instance start a run until you resume the job. A run in progress continues. Needs --reason.")
    int pause(@Parameters(paramLabel = "NAME", description = NAME) String name) throws InterruptedException {
        String reason = parent.operator().requiredReason();
        try (Quorate quorate = parent.openForChange()) {
            JobControl job = quorate.job(name);
            JobSnapshot before = existing(quorate, job);
            parent.notices().changing("job", "show", name);
            job.pause(reason);
            parent.output().line("paused", "paused");
            replaced(name, before);
            return 0;
        }
    }

    @Command(
            description =
                    "Ends a pause. The job runs again at its next due time. The exit status is 1 if there is no pause.")
    int resume(@Parameters(paramLabel = "NAME", description = NAME) String name) throws InterruptedException {
        try (Quorate quorate = parent.openForChange()) {
            JobControl job = quorate.job(name);
            JobSnapshot before = existing(quorate, job);
            if (before.pause().isEmpty()) {
                parent.output().line("the job is not paused", "unchanged");
                return 1;
            }
            parent.notices().changing("job", "show", name);
            job.resume();
            Optional<Instant> next = job.view().nextDueAt();
            parent.output().line("resumed", next.<Object>map(due -> due).orElse("resumed"));
            replaced(name, before);
            return 0;
        }
    }

    private void replaced(String name, JobSnapshot before) {
        Notices notices = parent.notices();
        before.pause()
                .ifPresentOrElse(
                        pause -> notices.changed(
                                "until now, it was paused by " + pause.by() + ": " + pause.reason(),
                                "job",
                                "pause",
                                name,
                                "--reason=" + pause.reason()),
                        () -> notices.changed("until now, it ran on its schedule", "job", "resume", name));
    }

    private static JobSnapshot existing(Quorate quorate, JobControl job) throws InterruptedException {
        JobSnapshot view = job.view();
        if (view.revision() == 0) {
            throw new IllegalArgumentException("no instance has ever started a job '" + job.name()
                    + "'; see quorate job list"
                    + Names.hint(
                            job.name(), Queues.read(quorate.admin().watchJobs()).keySet()));
        }
        return view;
    }
}
