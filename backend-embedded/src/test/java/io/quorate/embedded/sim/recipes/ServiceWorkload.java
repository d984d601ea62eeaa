package io.quorate.embedded.sim.recipes;

import io.quorate.BackendUnavailableException;
import io.quorate.Bytes;
import io.quorate.Key;
import io.quorate.discovery.Endpoint;
import io.quorate.discovery.ServiceBalancer;
import io.quorate.discovery.ServiceBalancer.View;
import io.quorate.discovery.ServiceRegistration;
import io.quorate.discovery.ServiceSnapshot;
import io.quorate.embedded.sim.SimulatedEngine;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Instances that register in a service and leave it, and callers that distribute their calls. An operator may remove
 * entries.
 *
 * <p>An instance that restarts under its name has the same addresses. Each release has another weight and drain time.
 *
 * <p>Checks that a caller sees the instances at its revision, calls each address by its latest registration, calls none
 * that it knows as draining, and ejects at most half of them. After the faults, each caller calls all open instances.
 * When all of them close, no caller calls them any more, even if its watch has skipped the drain.
 */
final class ServiceWorkload implements Workload {

    private static final String NAME = "payments";
    private static final Key QUEUE = Key.of("/services").child(NAME);
    private static final Pattern PORT = Pattern.compile("port=(\\d+)\n");

    private static final List<Duration> DRAIN_TIMES =
            List.of(Duration.ZERO, Duration.ofMillis(100), Duration.ofSeconds(2));

    private final SimulatedEngine engine;
    private final QueueTruth truth;
    private final boolean hasOperator;
    private final List<Participant> participants = new ArrayList<>();

    /** The instances that were closed after the faults. */
    private final Set<Endpoint> lastClosed = new HashSet<>();

    /** The first port of each instance name. */
    private final Map<String, Integer> firstPorts = new HashMap<>();

    private final int firstDrainTime;

    /** The number of the last registrations whose entries are not gone yet. */
    private int leaving;

    private boolean faultsOver;

    ServiceWorkload(SimulatedEngine engine) {
        this.engine = engine;
        this.truth = new QueueTruth(engine, QUEUE, (ticket, ahead) -> true);
        this.hasOperator = engine.random().chance(0.25);
        this.firstDrainTime = engine.random().below(DRAIN_TIMES.size());
    }

    /** A client that calls the service and runs some of its instances. */
    private final class Participant {
        private final RecipeClient client;
        private final ServiceBalancer balancer;
        private final List<ServiceRegistration> open = new ArrayList<>();
        private final Set<Long> seenDraining = new HashSet<>();
        private int port;

        Participant(RecipeClient client) {
            this.client = client;
            this.balancer = ServiceBalancer.builder(NAME)
                    .failuresToEject(2)
                    .ejectionTime(Duration.ofMillis(300))
                    .start(client.quorate());
            this.port = firstPorts.computeIfAbsent(client.instanceName(), name -> 1 + 1_000 * firstPorts.size());
            balancer.onChange(change -> seen(change.after()));
        }

        private void seen(ServiceSnapshot snapshot) {
            client.trace(() -> "sees " + snapshot);
            if (!described(snapshot).equals(committed(snapshot.revision()))) {
                engine.violated(
                        "SeenIsCommitted",
                        client.name() + " sees " + snapshot + ", and committed is " + committed(snapshot.revision()));
            }
        }

        boolean isActive() {
            return !faultsOver && !client.isClosing();
        }

        void act() {
            if (!isActive()) {
                return;
            }
            if (open.isEmpty() || (open.size() < 3 && client.random().chance(0.5))) {
                register();
            } else {
                ServiceRegistration closing = open.remove(client.random().below(open.size()));
                client.trace(() -> "closes the " + closing);
                closing.closeAsync();
            }
            client.later(600, this::act);
        }

        void register() {
            Endpoint endpoint = new Endpoint("shop_payments", port++);
            ServiceRegistration.Builder registration = ServiceRegistration.builder(NAME, endpoint)
                    .weight(100 + client.release())
                    .drainTime(DRAIN_TIMES.get((firstDrainTime + client.release()) % DRAIN_TIMES.size()));
            client.trace(() -> "registers " + endpoint);
            open.add(registration.start(client.quorate()));
        }

        /** Makes a call. It fails if the instance has ended, or if the caller's own code or network fails. */
        void call() {
            if (balancer.view().isEmpty()) {
                return;
            }
            ServiceBalancer.Pick pick = balancer.pick();
            client.whenNotHanging(() -> {
                if (client.userCode() == RecipeClient.UserCode.FAILS
                        || !openEndpoints().contains(pick.endpoint())) {
                    pick.failed(new ConnectException("Connection refused"));
                }
                pick.close();
            });
        }

        void closeAll() {
            for (ServiceRegistration registration : open) {
                registration.closeAsync().thenRun(() -> {
                    if (--leaving == 0) {
                        participants.forEach(each -> each.client.later(50, () -> each.client.skipStates(false)));
                    }
                });
            }
        }

        void check() {
            Map<Endpoint, ServiceSnapshot.Instance> latest = new HashMap<>();
            for (ServiceSnapshot.Instance instance : known()) {
                latest.put(instance.endpoint(), instance);
                if (instance.draining()) {
                    seenDraining.add(instance.registered());
                }
            }
            List<View> views = balancer.view();
            for (View view : views) {
                if (seenDraining.contains(view.instance().registered())) {
                    engine.violated("DrainingIsNotCalled", client.name() + " calls " + view);
                }
                if (!view.missing()
                        && !view.instance().equals(latest.remove(view.instance().endpoint()))) {
                    engine.violated("LatestRegistrationIsCalled", client.name() + " calls " + view + " of " + known());
                }
            }
            List<View> registered =
                    views.stream().filter(view -> !view.missing()).toList();
            if (2 * registered.stream().filter(View::ejected).count() > registered.size()) {
                engine.violated("AtMostHalfIsEjected", client.name() + " has " + registered);
            }
        }

        private List<ServiceSnapshot.Instance> known() {
            try {
                return balancer.current().instances();
            } catch (BackendUnavailableException e) {
                return List.of();
            }
        }

        /**
         * Returns the instances that receive calls, except for those that are ejected or whose registration is missing.
         */
        private Set<Endpoint> called() {
            return balancer.view().stream()
                    .filter(view -> !view.missing() && !view.ejected())
                    .map(view -> view.instance().endpoint())
                    .collect(Collectors.toSet());
        }

        boolean stillCallsTheLast() {
            return balancer.view().stream()
                    .anyMatch(view -> lastClosed.contains(view.instance().endpoint()));
        }
    }

    @Override
    public void join(RecipeClient client) {
        Participant participant = new Participant(client);
        participants.add(participant);
        client.soon(participant::act);
        client.repeat(100, participant::isActive, participant::call);
        if (hasOperator) {
            client.repeat(2_000, participant::isActive, () -> truth.removeSome(client));
        }
    }

    @Override
    public void check() {
        participants.removeIf(participant -> !participant.client.isAlive());
        participants.forEach(Participant::check);
    }

    @Override
    public void faultsEnded() {
        faultsOver = true;
        check();
        participants.stream().filter(each -> each.open.isEmpty()).forEach(each -> each.client.soon(each::register));
    }

    @Override
    public boolean hasProgressed() {
        if (lastClosed.isEmpty()) {
            Set<Endpoint> expected = openEndpoints();
            if (participants.stream()
                    .allMatch(participant -> !participant.open.isEmpty()
                            && participant.balancer.isConnected()
                            && participant.known().size() == expected.size()
                            && participant.called().equals(expected))) {
                lastClosed.addAll(expected);
                leaving = expected.size();
                for (Participant participant : participants) {
                    participant.client.skipStates(participant.client.random().chance(0.5));
                    participant.client.soon(participant::closeAll);
                }
            }
            return false;
        }
        return leaving == 0 && participants.stream().noneMatch(Participant::stillCallsTheLast);
    }

    /** Returns the longest drain time. The instances begin to close only after all callers have recovered. */
    @Override
    public long backlogMicros() {
        return TimeUnit.MICROSECONDS.convert(Collections.max(DRAIN_TIMES));
    }

    private Set<Endpoint> openEndpoints() {
        return participants.stream()
                .flatMap(participant -> participant.open.stream())
                .map(ServiceRegistration::endpoint)
                .collect(Collectors.toSet());
    }

    @Override
    public String describe() {
        return "service: open are " + openEndpoints() + ", closed at last " + lastClosed + ", committed is "
                + committed(engine.committedIndex()) + ", seen "
                + participants.stream()
                        .map(participant -> participant.client.name() + " " + participant.balancer.view())
                        .toList();
    }

    /** Returns the instances of a snapshot in the format of {@link #committed}. */
    private static Set<String> described(ServiceSnapshot snapshot) {
        return snapshot.instances().stream()
                .map(instance -> instance.registered() + " "
                        + instance.endpoint().port() + (instance.draining() ? " draining" : ""))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    /** Returns the revision and the port of each instance at an index. */
    private Set<String> committed(long index) {
        return engine.committedBelow(QUEUE, index).values().stream()
                .filter(entry -> entry.key().isChildOf(QUEUE) && entry.owner() != null)
                .map(entry -> {
                    String text = entry.optionalValue().map(Bytes::utf8).orElse("");
                    Matcher port = PORT.matcher(text);
                    return entry.createRevision() + " " + (port.find() ? port.group(1) : "?")
                            + (text.contains("draining=true") ? " draining" : "");
                })
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
