using System.Collections.Immutable;

namespace Labs.Testing;

/// <summary>The callbacks with which the running moves draw steps at points. Each lasts as long as its scope, and none hides
/// another.</summary>
internal sealed class PointHooks
{
    private ImmutableArray<Action<SearchPoint>> _hooks = [];

    public Scope OnPoint(Action<SearchPoint> hook)
    {
        _hooks = _hooks.Add(hook);
        return new Scope(() => _hooks = _hooks.Remove(hook));
    }

    /// <summary>Adds a hook that gets each message that no step has taken, and whether it is new. A heartbeat is not new.</summary>
    public Scope OnMessage(Action<SearchMessage, bool> hook) => OnPoint(point =>
    {
        if (point.Message is { IsTaken: false } message)
            hook(message, !point.IsIdle);
    });

    /// <summary>Runs the hooks, the oldest first.</summary>
    public void Run(SearchPoint point)
    {
        foreach (var hook in _hooks)
            hook(point);
    }
}
