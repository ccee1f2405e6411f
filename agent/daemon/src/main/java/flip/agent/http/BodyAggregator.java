package flip.agent.http;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpUtil;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Collects the body of a request. A body that is too long becomes a {@link Response} event. */
final class BodyAggregator extends HttpObjectAggregator {
    /** Longest body of a usual request. It may name many lost voters. */
    static final int MAX_BODY_BYTES = 16 * 1024;

    /** Longest body with a whole configuration. */
    static final int MAX_LARGE_BODY_BYTES = 1024 * 1024;

    /** Each part keeps the whole buffer in which it came, even if it is one byte long. */
    private static final int MAX_PARTS = 4;

    private final BooleanSupplier reserveLarge;

    /** Asks {@code reserveLarge} before it takes a body that may be longer than a usual one. */
    BodyAggregator(int maxBytes, BooleanSupplier reserveLarge) {
        super(maxBytes);
        this.reserveLarge = reserveLarge;
        setMaxCumulationBufferComponents(MAX_PARTS);
    }

    @Override
    protected boolean isContentLengthInvalid(HttpMessage start, int limit) {
        boolean mayBeLarge =
                HttpUtil.isTransferEncodingChunked(start) || super.isContentLengthInvalid(start, MAX_BODY_BYTES);
        return super.isContentLengthInvalid(start, limit)
                || (mayBeLarge && limit > MAX_BODY_BYTES && !reserveLarge.getAsBoolean());
    }

    /** Lets Netty answer only with 100. Its refusals have no body, and no bound on their number. */
    @Override
    protected @Nullable Object newContinueResponse(HttpMessage start, int limit, ChannelPipeline pipeline) {
        return "100-continue".equalsIgnoreCase(start.headers().get("expect"))
                        && !isContentLengthInvalid(start, limit)
                        && pipeline.channel().isWritable()
                ? super.newContinueResponse(start, limit, pipeline)
                : null;
    }

    @Override
    protected void handleOversizedMessage(ChannelHandlerContext context, HttpMessage message) {
        String detail = "the body may have at most "
                + maxContentLength()
                + " bytes"
                + (maxContentLength() > MAX_BODY_BYTES ? ", and only one client at a time may send a long one" : "");
        context.fireUserEventTriggered(Response.error(413, "too_large", detail));
    }
}
