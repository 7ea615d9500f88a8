namespace Labs.Simulation;

/// <summary>Thrown if a node can't be called because it is down, or if it crashes before the call returns.</summary>
/// <param name="address">The node's address.</param>
public sealed class NodeDownException(string address) : Exception($"{address} is down");
