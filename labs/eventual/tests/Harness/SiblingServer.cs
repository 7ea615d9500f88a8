namespace Labs.EventualLab.Tests;

/// <summary>A server that keeps siblings, as a scenario uses it. It never exposes the student's object.</summary>
public sealed class SiblingServer(SimulatedNode node) : NodeHandle(node, $"server {node.Id}")
{
    /// <summary>Returns a key's current values; none while the server is down. This adds no event.</summary>
    public IReadOnlyList<string> ValuesOf(string key) =>
        Node.Inspect<ISiblingStore, List<string>>(store => [.. store.Read(key).Values]) ?? [];
}
