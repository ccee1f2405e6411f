package flip.agent.http;

import io.netty.handler.codec.http.DefaultHttpHeadersFactory;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpHeadersFactory;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Bounds the number of headers in a request. Netty bounds only their bytes, and 8 KiB of empty ones take 350 KiB of
 * heap.
 */
final class BoundedHeaders implements HttpHeadersFactory {
    static final int MAX_HEADERS = 100;

    @Override
    public HttpHeaders newHeaders() {
        DefaultHttpHeadersFactory factory = DefaultHttpHeadersFactory.headersFactory();
        AtomicInteger count = new AtomicInteger();
        return factory.withNameValidator(name -> {
                    // The limit throws only once, because Netty adds Content-Length even to a refused request.
                    if (count.getAndIncrement() == MAX_HEADERS) {
                        throw new TooLongHttpHeaderException("more than " + MAX_HEADERS + " headers");
                    }
                    factory.getNameValidator().validateName(name);
                })
                .newHeaders();
    }

    @Override
    public HttpHeaders newEmptyHeaders() {
        return newHeaders();
    }
}
