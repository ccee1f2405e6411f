package flip.agent.config.json;

/** A typed value with its position in the file. */
public record Located<T>(T value, SourcePosition position) {}
