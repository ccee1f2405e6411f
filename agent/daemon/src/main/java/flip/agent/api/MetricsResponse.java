package flip.agent.api;

import java.nio.ByteBuffer;

/**
 * Answer to a scrape.
 *
 * @param contentType value of the header {@code Content-Type}
 * @param body a read-only view of the encoded metrics
 */
public record MetricsResponse(String contentType, ByteBuffer body) {}
