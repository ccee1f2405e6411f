import flip.client.Election;
import flip.client.ElectionListener;
import flip.client.ElectionOptions;
import flip.client.Leader;

/** Works once a second while it leads. Start it twice, and stop the leader. */
public class Worker implements ElectionListener {
    public static void main(String[] args) throws InterruptedException {
        var options = ElectionOptions.defaults().withId("pid " + ProcessHandle.current().pid());
        var worker = new Worker();
        Election election = Election.join("/worker", options, worker);
        Runtime.getRuntime().addShutdownHook(new Thread(election::close));
        while (true) {
            worker.work(election);
            Thread.sleep(1000);
        }
    }

    synchronized void work(Election election) {
        election.token().ifPresent(token -> System.out.println("working with token " + token));
    }

    @Override
    public void changed(Leader leader) {
        System.out.println("the leader is " + leader.id());
    }

    /** Waits for the present piece of work, because the lock is free when this returns. */
    @Override
    public synchronized void deselected() {
        System.out.println("no longer leading");
    }
}
