package flip.lab.sim;

import flip.systems.event.Event;
import java.util.ArrayList;
import java.util.List;

/** Events that wait for a process in a pause. */
final class Inbox {
    /** Most events that may wait. Further messages are dropped. */
    private static final int MAX_EVENTS = 512;

    private List<Event> events = new ArrayList<>();

    void add(Event event) {
        if (events.size() < MAX_EVENTS || !(event instanceof Event.Received)) {
            events.add(event);
        }
    }

    /** Takes out all events, in order. */
    List<Event> taken() {
        List<Event> taken = events;
        events = new ArrayList<>();
        return taken;
    }

    void clear() {
        events = new ArrayList<>();
    }
}
