namespace Labs.Simulation;

/// <summary>Thrown to a scenario that calls a node which is down, or which crashes before the call returns.</summary>
/// <param name="address">The node's address.</param>
public sealed class NodeDownException(string address) : Exception($"{address} is down");
