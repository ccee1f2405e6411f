package flip.systems.reconciler;

import flip.membership.protocol.ServerId;
import flip.systems.catalog.DatumName;

/**
 * A datum that may still be running on a server, because its {@code down} script has failed there.
 *
 * @param reason the error of the last try
 */
public record BlockingRelease(ServerId server, DatumName name, String reason) {}
