package flip.agent.config.json;

import com.google.common.collect.ImmutableList;
import java.util.Optional;

/** JSON value with its position in the file. */
public sealed interface Json {
    SourcePosition position();

    /** Kind of value, for a sentence. */
    String kind();

    /** This value, if it is of that kind. */
    default <T extends Json> Optional<T> as(Class<T> kind) {
        return kind.isInstance(this) ? Optional.of(kind.cast(this)) : Optional.empty();
    }

    /** Text of a string, a number, true or false. Empty for any other value. */
    default Optional<String> scalar() {
        if (this instanceof TextNode text) {
            return Optional.of(text.value());
        }
        if (this instanceof NumberNode number) {
            return Optional.of(number.spelling());
        }
        return this instanceof BooleanNode flag ? Optional.of(String.valueOf(flag.value())) : Optional.empty();
    }

    /** Object. No key is in it twice. */
    record ObjectNode(SourcePosition position, ImmutableList<Member> members) implements Json {
        @Override
        public String kind() {
            return "an object";
        }

        public Optional<Json> find(String key) {
            return members.stream()
                    .filter(member -> member.key().equals(key))
                    .map(Member::value)
                    .findFirst();
        }

        /** Object with that key; an empty one if there is none. */
        public ObjectNode object(String key) {
            return find(key)
                    .flatMap(value -> value.as(ObjectNode.class))
                    .orElseGet(() -> new ObjectNode(position, ImmutableList.of()));
        }

        /** Items of the list with that key; none if there is no list. */
        public ImmutableList<Json> items(String key) {
            return find(key)
                    .flatMap(value -> value.as(ArrayNode.class))
                    .map(ArrayNode::items)
                    .orElse(ImmutableList.of());
        }
    }

    /**
     * Key of an object, with its value.
     *
     * @param position of the key
     */
    record Member(String key, SourcePosition position, Json value) {}

    /** List. */
    record ArrayNode(SourcePosition position, ImmutableList<Json> items) implements Json {
        @Override
        public String kind() {
            return "a list";
        }
    }

    /** String. */
    record TextNode(SourcePosition position, String value) implements Json {
        @Override
        public String kind() {
            return "a string";
        }
    }

    /**
     * Number.
     *
     * @param spelling without an exponent, and without leading or trailing zeros
     */
    record NumberNode(SourcePosition position, String spelling) implements Json {
        @Override
        public String kind() {
            return spelling;
        }
    }

    /** True or false. */
    record BooleanNode(SourcePosition position, boolean value) implements Json {
        @Override
        public String kind() {
            return String.valueOf(value);
        }
    }

    /** Null. */
    record NullNode(SourcePosition position) implements Json {
        @Override
        public String kind() {
            return "null";
        }
    }
}
