using System.Runtime.CompilerServices;
using Labs.Framework;

namespace Labs.Simulation;

/// <summary>Remembers what the scenario and the nodes' code are waiting for, in a run that keeps its events.</summary>
/// <remarks>Nearly all waits end, and would only fill the trace. So a wait becomes an event only if the run fails for lack of progress.
/// The event is at the moment when the wait began.</remarks>
internal sealed class OpenWaits(Kernel kernel)
{
    private const int ShownMax = 100;

    private readonly List<Wait> _waits = [];
    private readonly Dictionary<string, TraceEvent> _expected = new(StringComparer.Ordinal);
    private TraceEvent? _current;
    private TraceEvent? _overdue;
    private int _waitsKept = 64;
    private (Task? Task, string Text) _named;

    /// <summary>Records that the scenario begins to wait for something; null if its wait has ended.</summary>
    public void Expect(string? what)
    {
        _current = what is null ? null : kernel.Trace.Reserve(new TraceEvent(TimeSpan.FromTicks(kernel.Now), "tester", "expects", what));
        if (_current is not null)
            _expected[_current.Text] = _current;
    }

    /// <summary>Records which of the scenario's waits has taken too long.</summary>
    public void TimeOut(string what) => _overdue = _expected.GetValueOrDefault(what);

    /// <summary>Describes a task that a node's code is about to await, such as <c>a delay of 3 s</c>.</summary>
    public void Name(Task task, string text) => _named = (task, text);

    /// <summary>Records that a line of the running node awaits a task.</summary>
    public void Await(Task task, SourceLine line)
    {
        if (kernel.Current is not { IsAlive: true, IsTester: false } node || kernel.IsExplaining)
            return;
        string text = _named.Task == task ? $"for {_named.Text}" : "for a task";
        if (!IsAsyncMethod(task))
            Add(task, node, new TraceEvent(default, "", "waits", text) { Source = line });
        else if (_waits is [.., { Event: { Kind: "waits", Caller: null } } inner] && inner.Turn == kernel.Trace.Turn)
            _waits[^1] = inner with { Event = inner.Event with { Caller = line } };
    }

    /// <summary>Records that the scenario calls a node, and makes the call the cause of what the node does next.</summary>
    public void Call(Task returned, Incarnation node) =>
        kernel.Trace.BeginPart(
            Add(returned, node, new TraceEvent(default, "", "pending", "the scenario calls this node, and never gets a result")));

    /// <summary>Adds the waits that have not ended to the trace, except short ones on nodes that the scenario doesn't wait for.</summary>
    public void Note()
    {
        var expected = _overdue ?? _current;
        var now = TimeSpan.FromTicks(kernel.Now);
        var least = (now - (expected?.At ?? TimeSpan.Zero)) / 4;
        TraceEvent[] open = [.. _waits.Where(wait => wait.IsOpen).Select(wait => wait.Event)];
        TraceEvent[] calls = [.. open.Where(wait => wait.Kind == "pending" && now - wait.At >= least).Take(ShownMax)];
        var waits = open.Where(wait => wait.Kind == "waits" && (now - wait.At >= least || calls.Any(call => call.Node == wait.Node)));
        kernel.Trace.Insert([.. calls, .. waits.Take(ShownMax), .. expected is null ? [] : new[] { expected }]);
    }

    // The method itself waits for something, which says more.
    private static bool IsAsyncMethod(Task task) =>
        task.GetType().GenericTypeArguments is [_, var machine] && machine.Assembly != typeof(OpenWaits).Assembly
        && machine.Assembly != typeof(INode).Assembly && typeof(IAsyncStateMachine).IsAssignableFrom(machine);

    private TraceEvent Add(Task task, Incarnation node, TraceEvent happened)
    {
        if (_waits.Count >= 2 * _waitsKept)
        {
            _waits.RemoveAll(wait => !wait.IsOpen);
            _waitsKept = Math.Max(_waitsKept, _waits.Count);
        }

        var reserved = kernel.Trace.Reserve(
            happened with { At = TimeSpan.FromTicks(kernel.Now), Node = node.Node.Address, Incarnation = node.Node.Incarnation });
        _waits.Add(new Wait(task, node, kernel.Trace.Turn, reserved));
        return reserved;
    }

    private sealed record Wait(Task Task, Incarnation Node, int Turn, TraceEvent Event)
    {
        public bool IsOpen => !Task.IsCompleted && Node.IsAlive;
    }
}
