package flip.membership;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.Sets;
import java.util.Arrays;

/** Set of rules in force. The agent uses {@link #ALL}. Only tests call {@link #without}, and a test ensures that. */
public final class Rules {
    /** All rules, as in production. */
    public static final Rules ALL = new Rules(Sets.immutableEnumSet(Arrays.asList(Rule.values())));

    private final ImmutableSet<Rule> inForce;

    private Rules(ImmutableSet<Rule> inForce) {
        this.inForce = inForce;
    }

    public static Rules without(Rule... off) {
        return new Rules(ImmutableSet.copyOf(Sets.difference(ALL.inForce, ImmutableSet.copyOf(off))));
    }

    public boolean has(Rule rule) {
        return inForce.contains(rule);
    }
}
