package flip.membership.protocol;

/**
 * Content of a handoff record: what a winner leaves in the store for a peer that it does not reach (W9).
 *
 * @param view a chosen view, of a later generation than the one in the record's name
 * @param configurationText document that this view puts in force
 */
public record Handoff(View view, String configurationText) {}
