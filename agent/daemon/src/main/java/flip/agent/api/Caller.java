package flip.agent.api;

/**
 * Who has sent a request, as the agent knows it. No part of it comes from the request's body.
 *
 * @param name the user on the management socket, or the token and the client's address over TCP
 */
public record Caller(String name) {}
