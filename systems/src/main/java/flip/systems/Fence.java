package flip.systems;

import flip.membership.protocol.Incarnation;
import flip.membership.protocol.ServerId;

/** Incarnation that was voted down, and may still hold data of a system. */
public record Fence(String system, ServerId server, Incarnation incarnation) {}
