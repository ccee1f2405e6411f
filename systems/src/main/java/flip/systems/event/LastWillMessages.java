package flip.systems.event;

import com.google.common.collect.ImmutableSortedMap;
import flip.membership.protocol.Message;
import flip.membership.protocol.ServerId;

/**
 * Last will of a server: messages that a driver sends when its agent is gone. The driver sends them only after it has
 * released all data.
 *
 * @param driver name of the driver, as configured
 * @param messages message for each receiver
 */
public record LastWillMessages(String driver, ImmutableSortedMap<ServerId, Message> messages) {}
