namespace Labs.Simulation;

/// <summary>The last value that the suite has shown of a node under one name. Unlike those in events, it is whole.</summary>
internal sealed record FinalValue(string Node, StateValue Value);
