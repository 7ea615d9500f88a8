namespace Labs.Simulation;

/// <summary>The latest value of one part of a node's state, in full, so that the report of a stalled run can compare the servers.</summary>
/// <remarks>The copies in trace events lack <see cref="StateValue.Whole"/> and <see cref="StateValue.Elements"/>, to save memory.</remarks>
internal sealed record FinalValue(string Node, StateValue Value);
