using System.Collections.Immutable;

namespace Labs.Testing;

/// <summary>The callbacks through which a generator of random steps can inject faults in the middle of a step, at a <i>point</i>: just
/// before a message arrives, or just after a node has sent or saved something.</summary>
/// <remarks>A hook stays installed until its scope is disposed. Scopes can nest, and an inner hook doesn't hide an outer one. The array is
/// immutable, so hooks can be added or removed while <see cref="Run"/> is iterating.</remarks>
internal sealed class PointHooks
{
    private ImmutableArray<Action<SearchPoint>> _hooks = [];

    public Scope OnPoint(Action<SearchPoint> hook)
    {
        _hooks = _hooks.Add(hook);
        return new Scope(() => _hooks = _hooks.Remove(hook));
    }

    /// <summary>Adds a hook for each message that is about to arrive, and that no step has lost or held yet.</summary>
    /// <param name="hook">Gets the message and whether it is new. A message that repeats an earlier one, as a heartbeat does, is not
    /// new.</param>
    public Scope OnMessage(Action<SearchMessage, bool> hook) => OnPoint(point =>
    {
        if (point.Message is { IsLostOrHeld: false } message)
            hook(message, !point.IsIdle);
    });

    /// <summary>Runs the hooks, the oldest first.</summary>
    public void Run(SearchPoint point)
    {
        foreach (var hook in _hooks)
            hook(point);
    }
}
