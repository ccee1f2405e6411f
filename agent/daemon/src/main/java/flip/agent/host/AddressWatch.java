package flip.agent.host;

import flip.agent.api.EventCode;
import flip.agent.driver.DriverMessage;
import flip.agent.driver.DriverProcess;
import flip.agent.driver.DriverRegistry;
import flip.agent.driver.DriverStarter;
import flip.agent.driver.DriverTimeouts;
import flip.agent.driver.ResidentProgram;
import flip.agent.driver.ResidentProgram.Demand;
import flip.agent.driver.ResidentProgram.Directive;
import flip.agent.driver.Supervisor;
import flip.agent.os.PercentEncoding;
import flip.agent.script.ProcessThreads;
import flip.agent.script.ScriptResolver;
import flip.agent.telemetry.Events;
import flip.systems.catalog.Step;
import flip.systems.event.Event;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The watch on the addresses that this server holds. It is a resident program that notices when another host claims one
 * of them, or when one is gone, and that announces them again (docs/reference/watch.md). While the agent hangs, it
 * removes the addresses that it was allowed to yield, as soon as another server has taken them over. Where it cannot
 * run, everything else goes on. No method waits for it.
 */
public final class AddressWatch implements AutoCloseable {
    /** Looked up like a script. */
    private static final String NAME = "ip_watch";

    private static final String NO_NEIGHBOURS = "neighbours";

    /** A request, and the word in {@code hello} by which a watch offers it. */
    private static final String EXPECT = "expect";

    /** Likewise a request, and a word in {@code hello}. */
    private static final String YIELD = "yield";

    /** Time between two polls, which test whether the watch answers. */
    private static final Duration POLL_PERIOD = Duration.ofSeconds(5);

    /** Most polls without any new line before the watch counts as hung. */
    private static final int MAX_SILENT_POLLS = 2;

    /** Time until the next poll while no watch runs. */
    private static final Duration IDLE_POLL_PERIOD = Duration.ofHours(1);

    /** Time after which an unanswered probe means that no other host has the address. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(10);

    private static final Logger log = LoggerFactory.getLogger("flip.watch");

    private final Duration pollPeriod;
    private final Duration answerTimeout;
    private final ProcessThreads threads = new ProcessThreads("flip-watch");
    private final Supervisor<Protocol> supervisor;

    // The fields below are guarded by the supervisor.
    private final List<ResidentProgram.Directive> directives = new ArrayList<>();

    /** The watched addresses, by system and datum. */
    private final Map<String, Watched> watched = new TreeMap<>();

    /** Lines that name the addresses that scripts are adding, by system and datum. */
    private final Map<String, String> expected = new TreeMap<>();

    /** Questions without an answer, by system and datum. */
    private final Map<String, Question> questions = new TreeMap<>();

    private Consumer<Event> node = event -> {};
    private Runnable linkListener = () -> {};
    private Executor nodeLoop = task -> {};
    private String neighbours = NO_NEIGHBOURS;
    private boolean wanted;
    private volatile boolean ready;
    private boolean isLeaseAsked;
    private boolean offersExpect;
    private boolean offersYield;

    /** End of the permission to announce. Empty before it is known. */
    private Optional<Long> leaseUntilNanos = Optional.empty();

    private long nextPollNanos = System.nanoTime();
    private int silentPolls;

    /** Reason why the watch does not run although it should. */
    private Optional<String> problem = Optional.empty();

    private record Watched(String configJson, boolean yields) {}

    private record Question(String line, long askedNanos, Consumer<Optional<String>> answer) {}

    /**
     * Watch that does not run yet.
     *
     * @param folders in which the program is looked up
     * @param folder in which it runs
     * @param drivers one of which may run the watch in its process
     */
    public AddressWatch(ScriptResolver folders, Path folder, DriverRegistry drivers) {
        this(() -> new DriverStarter(NAME, folders, folder).startWatch(drivers), POLL_PERIOD, ANSWER_TIMEOUT);
    }

    public AddressWatch(Callable<DriverProcess> starter, Duration pollPeriod, Duration answerTimeout) {
        this.pollPeriod = pollPeriod;
        this.answerTimeout = answerTimeout;
        supervisor = new Supervisor<>(NAME, new Protocol(), starter, DriverTimeouts.DEFAULT, threads);
    }

    private void change(Runnable task) {
        supervisor.update(protocol -> task.run());
    }

    /** Sets the listener for rivals, and for addresses that are gone. It must not block. */
    public void setEventListener(Consumer<Event> listener) {
        change(() -> node = listener);
    }

    /**
     * Sets the thread that answers when the watch asks whether the agent works. That must be the thread of the node,
     * because the agent releases nothing while it hangs, even if all other threads run.
     */
    public void setNodeLoop(Executor loop) {
        change(() -> nodeLoop = loop);
    }

    /** Sets the listener for possible changes of an interface of this host. It must not block. */
    public void setLinkListener(Runnable listener) {
        change(() -> linkListener = listener);
    }

    /** Says whether the watch should run. */
    public void setWanted(boolean it) {
        change(() -> {
            wanted = it;
            problem = problem.filter(why -> it);
        });
    }

    /**
     * Has an address announced as soon as a script has added it. Call {@link #watch} or {@link #cancelExpected} when
     * the script has ended.
     *
     * @return false if the script must announce the address itself
     */
    public boolean expect(String system, String datum, String configJson) {
        String name = name(system, datum);
        String line = EXPECT + " " + name + " " + configJson;
        change(() -> {
            expected.put(name, line);
            if (offersExpect) {
                send(line);
            }
        });
        return supervisor.query(protocol -> ready && offersExpect);
    }

    /** Undoes {@link #expect} after the script has failed. A watched address stays watched. */
    public void cancelExpected(String system, String datum) {
        String name = name(system, datum);
        change(() -> {
            if (expected.remove(name) != null && offersExpect) {
                send(watchLine(name));
            }
        });
    }

    /** Watches an address that is held here, and that the watch never removes. Its config names the interface. */
    public void watch(String system, String datum, String configJson) {
        watch(system, datum, configJson, false);
    }

    /**
     * Watches an address that is held here.
     *
     * @param yields whether the watch removes the address if another host claims it while the lease is over and the
     *     agent hangs
     */
    public void watch(String system, String datum, String configJson, boolean yields) {
        String name = name(system, datum);
        change(() -> {
            expected.remove(name);
            watched.put(name, new Watched(configJson, yields));
            if (yields && offersYield) { // The watch must not judge by a lease that it asked for long ago.
                isLeaseAsked = true;
                sendLease(System.nanoTime());
            }
            send(watchLine(name));
        });
    }

    /** Returns the request that tells the watch whether, and how, to watch an address. */
    private String watchLine(String name) {
        Watched it = watched.get(name);
        if (it == null) {
            return "unwatch " + name;
        }
        return (it.yields() && offersYield ? YIELD : "watch") + " " + name + " " + it.configJson();
    }

    /**
     * Asks whether another host has an address that is not held here. The answer is the hardware address of that host.
     * It is empty if there is none, and when nobody can be asked.
     */
    public void probe(String system, String datum, String configJson, Consumer<Optional<String>> answer) {
        String name = name(system, datum);
        String line = "ask " + name + " " + configJson;
        change(() -> {
            if (!wanted || problem.isPresent()) {
                answer.accept(Optional.empty());
                return;
            }
            questions.put(name, new Question(line, System.nanoTime(), answer));
            send(line);
        });
    }

    /** Watches an address no more. */
    public void unwatch(String system, String datum) {
        String name = name(system, datum);
        change(() -> {
            if (watched.remove(name) != null) {
                send("unwatch " + name);
            }
        });
    }

    /** Names the interfaces whose neighbours all servers should know. */
    public void shareNeighbours(Set<String> interfaces) {
        String line = interfaces.stream()
                .map(it -> " " + PercentEncoding.encode(it))
                .collect(Collectors.joining("", NO_NEIGHBOURS, ""));
        change(() -> {
            if (!line.equals(neighbours)) {
                neighbours = line;
                send(line);
            }
        });
    }

    /** Passes on the contacts that another server's watch has found. A malformed text is dropped. */
    public void contacts(String text) {
        if (text.matches(DriverMessage.CONTACTS)) {
            log.debug("another server knows {}", text);
            change(() -> send("contacts " + text));
        }
    }

    /** Announces an address at once. */
    public void defend(String system, String datum) {
        change(() -> send("defend " + name(system, datum)));
    }

    /** Announces all addresses, one after the other. */
    public void announceAll() {
        change(() -> send("announce"));
    }

    /** Allows announcements for so long: no longer than this server surely owns its data. */
    public void renew(Duration length) {
        change(() -> {
            long now = System.nanoTime();
            boolean isBack = leaseUntilNanos.filter(until -> until - now <= 0).isPresent();
            leaseUntilNanos = Optional.of(now + length.toNanos());
            // A hung agent cannot be asked, so a watch that may remove an address needs every renewal beforehand.
            isLeaseAsked |= offersYield && watched.values().stream().anyMatch(Watched::yields);
            sendLease(now);
            if (isBack) {
                send("announce");
            }
        });
    }

    /** Sends the lease if the watch needs it. Sending each renewal to every watch would wake it for nothing. */
    private void sendLease(long nowNanos) {
        long leftMillis = (leaseUntilNanos.orElse(nowNanos) - nowNanos) / 1_000_000;
        if (isLeaseAsked && leftMillis > 0) {
            isLeaseAsked = false;
            send("renew " + leftMillis);
        }
    }

    /** Returns whether changes of interfaces and addresses are reported. */
    public boolean isReady() {
        return ready;
    }

    /** Returns why the watch does not run although it should. Empty when it runs. */
    public Optional<String> problem() {
        return supervisor.query(protocol -> problem);
    }

    @Override
    public void close() {
        supervisor.close(protocol -> wanted = false);
        threads.shutdown();
    }

    private static String name(String system, String datum) {
        return PercentEncoding.encode(system) + " " + PercentEncoding.encode(datum);
    }

    private void send(String line) {
        if (ready) {
            directives.add(new ResidentProgram.Directive.Send(line));
        }
    }

    private void answer(String system, String datum, Optional<String> hardware) {
        Optional.ofNullable(questions.remove(name(system, datum)))
                .ifPresent(question -> question.answer().accept(hardware));
    }

    /** Answers all questions from before that moment with "no other host". */
    private void expireQuestions(long beforeNanos) {
        if (questions.isEmpty()) {
            return;
        }
        List<Question> old = questions.values().stream()
                .filter(question -> question.askedNanos() - beforeNanos <= 0)
                .toList();
        questions.values().removeAll(old);
        old.forEach(question -> question.answer().accept(Optional.empty()));
    }

    /** The agent's side of the protocol with the watch. */
    private final class Protocol implements ResidentProgram {
        @Override
        public Demand demand() {
            return wanted ? Demand.RUN : Demand.NONE;
        }

        @Override
        public void onHello(String words, long nowNanos) {
            ready = true;
            List<String> offers = List.of(words.split(" ", -1));
            offersExpect = offers.contains(EXPECT);
            offersYield = offers.contains(YIELD);
            directives.add(new Directive.Ready());
            problem.ifPresent(
                    why -> Events.of(EventCode.WATCH_RECOVERED).publish("address conflicts are being detected again"));
            problem = Optional.empty();
            silentPolls = 0;
            nextPollNanos = nowNanos + pollPeriod.toNanos();
            isLeaseAsked = true;
            sendLease(nowNanos);
            linkListener.run(); // A link may have changed while no watch ran.
            if (!neighbours.equals(NO_NEIGHBOURS)) {
                send(neighbours);
            }
            watched.keySet().forEach(name -> send(watchLine(name)));
            if (offersExpect) {
                expected.values().forEach(AddressWatch.this::send);
            }
            questions.values().forEach(question -> send(question.line()));
        }

        @Override
        public boolean onMessage(DriverMessage message, long nowNanos) {
            silentPolls = 0;
            switch (message) {
                case DriverMessage.Rival rival ->
                    node.accept(new Event.Contested(rival.system(), rival.datum(), rival.hardware()));
                case DriverMessage.Free free -> answer(free.system(), free.datum(), Optional.empty());
                case DriverMessage.Used used -> answer(used.system(), used.datum(), Optional.of(used.hardware()));
                case DriverMessage.Gone gone -> {
                    // An address that is being released is no longer watched, and is not lost.
                    if (watched.containsKey(name(gone.system(), gone.datum()))) {
                        node.accept(new Event.Removed(gone.system(), gone.datum()));
                    }
                }
                case DriverMessage.Yielded yielded -> onYielded(yielded);
                case DriverMessage.Ping _ -> nodeLoop.execute(() -> change(() -> send("pong")));
                case DriverMessage.Lease _ -> {
                    isLeaseAsked = true;
                    sendLease(nowNanos);
                }
                case DriverMessage.Contacts contacts -> node.accept(new Event.ContactsFound(contacts.text()));
                case DriverMessage.Links _ -> linkListener.run();
                case DriverMessage.Deaf deaf ->
                    Events.of(EventCode.WATCH_FAILED)
                            .publish(
                                    "this server cannot detect address conflicts on {}: {}",
                                    DriverMessage.shown(deaf.networkInterface()),
                                    DriverMessage.shown(deaf.reason()));
                case DriverMessage.Hears hears ->
                    Events.of(EventCode.WATCH_RECOVERED)
                            .publish(
                                    "address conflicts on {} are being detected again",
                                    DriverMessage.shown(hears.networkInterface()));
                default -> {
                    return message instanceof DriverMessage.Echo;
                }
            }
            return true;
        }

        /**
         * The node runs {@code down} for a lost address, and acquires it again if the plan still gives it to this
         * server.
         */
        private void onYielded(DriverMessage.Yielded yielded) {
            Events.of(EventCode.DATUM_CONTESTED)
                    .with("system", yielded.system())
                    .with("datum", yielded.datum())
                    .publish(
                            "{}/{} was claimed by another host, {}, while this agent hung and had no lease,"
                                    + " so the address watch removed it",
                            DriverMessage.shown(yielded.system()),
                            DriverMessage.shown(yielded.datum()),
                            yielded.hardware());
            if (watched.containsKey(name(yielded.system(), yielded.datum()))) {
                node.accept(new Event.Lost(
                        yielded.system(), yielded.datum(), Step.SCRIPTS, "the address watch removed it"));
            }
        }

        @Override
        public List<Directive> due(long nowNanos, String whyNotReady) {
            if (nowNanos - nextPollNanos >= 0) {
                nextPollNanos = nowNanos + (ready ? pollPeriod : IDLE_POLL_PERIOD).toNanos();
                if (ready && silentPolls++ == MAX_SILENT_POLLS) {
                    directives.add(new Directive.Replace("does not answer", true));
                }
                send("echo");
                expireQuestions(nowNanos - answerTimeout.toNanos());
            }
            List<Directive> due = List.copyOf(directives);
            directives.clear();
            return due;
        }

        @Override
        public long dueNanos() {
            return nextPollNanos;
        }

        @Override
        public void onExit(String reason) {
            ready = false;
            expireQuestions(System.nanoTime());
            if (wanted) {
                String sentence = "this server cannot detect address conflicts: " + reason;
                if (problem.isEmpty()) { // One event is enough until the watch runs again.
                    Events.of(EventCode.WATCH_FAILED).publish("{}", sentence);
                }
                problem = Optional.of(sentence);
            }
        }
    }
}
