package flip.membership.wire;

import static flip.membership.protocol.Message.Prepare.MAX_CHANGES;

import com.google.common.collect.ImmutableList;
import flip.membership.protocol.Change;
import flip.membership.protocol.ServerId;
import flip.membership.protocol.Vote;

/** Writes and reads changes and votes as bytes. */
final class ChangeCodec {
    private static final int DOWN = 0;
    private static final int UP = 1;
    private static final int OUT = 2;
    private static final int ADMIT = 3;
    private static final int CONFIGURE = 4;
    private static final int EXCLUDE = 5;
    private static final int INCLUDE = 6;
    private static final int FORM = 7;
    private static final int LEAVING = 8;
    private static final int SET_CONDITIONS = 9;
    private static final int RENEW = 10;

    private static final int AGREED = 0;
    private static final int NOT_YET = 1;
    private static final int OPPOSED = 2;

    /** The index in this list is what is written, so a new reason goes to the end. */
    private static final ImmutableList<Vote.Reason> REASONS = ImmutableList.copyOf(Vote.Reason.values());

    /** The shortest change is a renewal, with two bytes. */
    static final WireList<Change> CHANGES =
            new WireList<>("changes", MAX_CHANGES, 2, ChangeCodec::write, ChangeCodec::read);

    static final WireList<Vote> VOTES =
            new WireList<>("votes", MAX_CHANGES, 1, ChangeCodec::writeVote, ChangeCodec::readVote);

    private ChangeCodec() {}

    private static void write(WireWriter out, Change change) {
        switch (change) {
            case Change.Down down -> {
                out.octet(DOWN);
                out.id(down.server());
                ViewCodec.writeIncarnation(out, down.incarnation());
            }
            case Change.Up up -> {
                out.octet(UP);
                out.id(up.server());
                ViewCodec.writeIncarnation(out, up.incarnation());
            }
            case Change.Leaving leaving -> {
                out.octet(LEAVING);
                out.id(leaving.server());
                ViewCodec.writeIncarnation(out, leaving.incarnation());
            }
            case Change.Out gone -> {
                out.octet(OUT);
                out.id(gone.server());
                ViewCodec.writeIncarnation(out, gone.incarnation());
            }
            case Change.Admit admit -> {
                out.octet(ADMIT);
                out.id(admit.server());
                out.fixed(admit.formerIdentity());
                out.fixed(admit.identity());
            }
            case Change.Configure configure -> {
                out.octet(CONFIGURE);
                ViewCodec.writeConfigVersion(out, configure.configVersion());
            }
            case Change.Exclude exclude -> {
                out.octet(EXCLUDE);
                ViewCodec.writeExclusion(out, exclude.exclusion());
            }
            case Change.Include include -> {
                out.octet(INCLUDE);
                ViewCodec.writeExclusion(out, include.exclusion());
            }
            case Change.SetConditions set -> {
                out.octet(SET_CONDITIONS);
                out.id(set.server());
                ConditionCodec.write(out, set.conditions());
            }
            case Change.Renew renew -> {
                out.octet(RENEW);
                out.number(renew.generation());
            }
            case Change.Form form -> {
                out.octet(FORM);
                ViewCodec.writeConfigVersion(out, form.configVersion());
            }
        }
    }

    private static Change read(WireReader in) throws WireException {
        int kind = in.choice(RENEW, "a change's kind");
        return switch (kind) {
            case CONFIGURE -> new Change.Configure(ViewCodec.readConfigVersion(in));
            case RENEW -> new Change.Renew(in.number("a change's generation"));
            case FORM -> new Change.Form(ViewCodec.readConfigVersion(in));
            case EXCLUDE -> new Change.Exclude(ViewCodec.readExclusion(in));
            case INCLUDE -> new Change.Include(ViewCodec.readExclusion(in));
            case SET_CONDITIONS -> new Change.SetConditions(server(in), ConditionCodec.read(in));
            case ADMIT ->
                new Change.Admit(server(in), in.fixed("a change's former identity"), in.fixed("a change's identity"));
            case DOWN -> new Change.Down(server(in), ViewCodec.readIncarnation(in));
            case UP -> new Change.Up(server(in), ViewCodec.readIncarnation(in));
            case LEAVING -> new Change.Leaving(server(in), ViewCodec.readIncarnation(in));
            case OUT -> new Change.Out(server(in), ViewCodec.readIncarnation(in));
            default -> throw new AssertionError("kind " + kind + " passed its check");
        };
    }

    private static ServerId server(WireReader in) throws WireException {
        return in.id("a change's server");
    }

    private static void writeVote(WireWriter out, Vote vote) {
        switch (vote) {
            case Vote.Agreed _ -> out.octet(AGREED);
            case Vote.NotYet notYet -> {
                out.octet(NOT_YET);
                out.duration(notYet.in());
                out.octet(REASONS.indexOf(notYet.reason()));
            }
            case Vote.Opposed opposed -> {
                out.octet(OPPOSED);
                out.octet(REASONS.indexOf(opposed.reason()));
            }
        }
    }

    private static Vote readVote(WireReader in) throws WireException {
        int kind = in.choice(OPPOSED, "a vote's kind");
        return switch (kind) {
            case AGREED -> new Vote.Agreed();
            case NOT_YET -> new Vote.NotYet(in.duration("a vote's delay"), reason(in));
            default -> new Vote.Opposed(reason(in));
        };
    }

    private static Vote.Reason reason(WireReader in) throws WireException {
        int index = in.octet("a vote's reason");
        return index < REASONS.size() ? REASONS.get(index) : Vote.Reason.UNKNOWN;
    }
}
