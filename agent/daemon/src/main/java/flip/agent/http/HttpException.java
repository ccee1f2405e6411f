package flip.agent.http;

/** A request that is answered with an error. */
final class HttpException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;
    private final String code;

    HttpException(int status, String code, String detail) {
        super(detail, null, false, false);
        this.status = status;
        this.code = code;
    }

    static HttpException socketOnly() {
        return new HttpException(
                403, "socket_only", "only the management socket allows this: run the command on the server, as root");
    }

    Response toResponse() {
        return Response.error(status, code, String.valueOf(getMessage()));
    }
}
