package flip.membership.protocol;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableSortedMap;

/**
 * Additions of later versions to a view. This version copies them unchanged into the next view.
 *
 * @param level protocol level that an agent needs to vote, and to hold data. A later version raises it only when every
 *     configured server has stated that level
 * @param sections bytes of each section that this version does not know, by its tag
 */
public record ViewExtensions(long level, ImmutableSortedMap<Long, ImmutableList<Byte>> sections) {
    /** Extensions of a view that only version 1.0 has written. */
    public static final ViewExtensions NONE = new ViewExtensions(1, ImmutableSortedMap.of());
}
