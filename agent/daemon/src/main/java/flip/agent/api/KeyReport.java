package flip.agent.api;

import java.util.List;

/**
 * Answer to {@code GET /v1/keys}. It has ids, and no secret.
 *
 * @param keys the one in use first
 * @param silent servers that did not answer
 */
public record KeyReport(List<Key> keys, List<String> silent) {
    /**
     * One key.
     *
     * @param heldBy servers that accept it
     * @param usedBy servers that encrypt with it
     */
    public record Key(String id, List<String> heldBy, List<String> usedBy) {}
}
