import flip.client.Election;
import flip.client.ElectionListener;
import flip.client.ElectionOptions;
import flip.client.Leader;

/** Works once a second while it leads. Start it twice, and stop the leader. */
public class Worker implements ElectionListener {
    public static void main(String[] args) throws InterruptedException {
        var options = ElectionOptions.defaults().withId("pid " + ProcessHandle.current().pid());
        Election election = Election.join("/worker", options, new Worker());
        Runtime.getRuntime().addShutdownHook(new Thread(election::close));
        while (true) {
            election.token().ifPresent(token -> System.out.println("working with token " + token));
            Thread.sleep(1000);
        }
    }

    @Override
    public void changed(Leader leader) {
        System.out.println("the leader is " + leader.id());
    }

    @Override
    public void deselected() {
        System.out.println("no longer leading");
    }
}
