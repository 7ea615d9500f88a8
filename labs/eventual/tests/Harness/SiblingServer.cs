namespace Labs.EventualLab.Tests;

/// <summary>A scenario's handle on one server of part D, which keeps the values of concurrent writes side by side, as <i>siblings</i>. It
/// never exposes the student's object.</summary>
public sealed class SiblingServer(SimulatedNode node) : NodeHandle(node, $"server {node.Id}")
{
    /// <summary>Returns a key's current values, without adding an event to the run. The list is empty while the server is down.</summary>
    public IReadOnlyList<string> ValuesOf(string key) =>
        Node.Inspect<ISiblingStore, List<string>>(store => [.. store.Read(key).Values]) ?? [];
}
