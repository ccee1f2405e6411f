package flip.agent.admin;

import java.util.concurrent.CompletableFuture;

/** An agent that has joined no cluster, and so refuses all that needs the agreed document. */
public interface NoOrders extends AdminSource {
    private static OrderFailed refusal() {
        return new OrderFailed(OrderFailed.REFUSED, "this server has not joined a cluster yet");
    }

    @Override
    default ConfigReport config() {
        throw refusal();
    }

    @Override
    default Explanation explain(String system, String datum) {
        throw refusal();
    }

    @Override
    default CompletableFuture<OrderAnswer> order(OrderRequest request) {
        throw refusal();
    }

    @Override
    default CompletableFuture<KeyReport> keys() {
        throw refusal();
    }
}
