using System.Runtime.CompilerServices;
using Labs.Framework;

namespace Labs.Simulation;

/// <summary>Remembers what the scenario and the nodes' code are waiting for, in a run that keeps its events.</summary>
/// <remarks>Nearly all waits end, and would only fill the trace. So a wait becomes an event only if the run fails for lack of progress.
/// The event is at the moment when the wait began. Likewise, a call of the scenario becomes events only if its result is wrong.</remarks>
internal sealed class OpenWaits(Kernel kernel)
{
    private const int ShownMax = 100;

    private readonly List<Wait> _waits = [];
    private readonly Dictionary<string, TraceEvent> _expected = new(StringComparer.Ordinal);
    private readonly HashSet<int> _operations = [];
    private readonly Dictionary<int, (TraceEvent Call, TraceEvent Return)> _returned = [];
    private TraceEvent? _current;
    private TraceEvent? _overdue;
    private int _waitsKept = 64;
    private (Task? Task, EventVariant Variant, string Text) _named;

    /// <summary>Records that the scenario begins to wait for something; null if its wait has ended.</summary>
    public void Expect(string? what)
    {
        _current = what is null
            ? null
            : kernel.Trace.Reserve(TraceEvent.Of(TimeSpan.FromTicks(kernel.Now), "tester", EventKind.Expects, what));
        if (_current is not null)
            _expected[_current.Text] = _current;
    }

    /// <summary>Records which of the scenario's waits has taken too long.</summary>
    public void TimeOut(string what) => _overdue = _expected.GetValueOrDefault(what);

    /// <summary>Describes a task that a node's code is about to await, such as <c>a delay of 3 s</c>.</summary>
    public void Name(Task task, EventVariant variant, string text) => _named = (task, variant, text);

    /// <summary>Records that a line of the running node awaits a task.</summary>
    public void Await(Task task, SourceLine line)
    {
        if (kernel.Current is not { IsAlive: true, IsTester: false } node || kernel.IsExplaining)
            return;
        var (variant, text) = _named.Task == task ? (_named.Variant, $"for {_named.Text}") : (EventVariant.None, "for a task");
        if (!IsAsyncMethod(task))
            Add(task, node, TraceEvent.Of(default, "", EventKind.Waits, text) with { Variant = variant, Source = line });
        else if (_waits is [.., { Begin: { Event: EventKind.Waits, Caller: null } } inner] && inner.Turn == kernel.Trace.Turn)
            _waits[^1] = inner with { Begin = inner.Begin with { Caller = line } };
    }

    /// <summary>Records that the scenario calls a node, and makes the call the cause of what the node does next.</summary>
    public void Call(Task returned, Incarnation node) =>
        kernel.Trace.BeginPart(
            Add(returned, node, TraceEvent.Of(default, "", EventKind.Pending, "the scenario calls this node, and never gets a result")));

    /// <summary>Records a step of an operation that the suite shows itself, so that the call which follows needs no events.</summary>
    public void NoteOperation(int step) => _operations.Add(step);

    /// <summary>Records that a call of the scenario ends, and makes that the cause of what follows.</summary>
    public void Return(Task returned)
    {
        var now = TimeSpan.FromTicks(kernel.Now);
        if (_waits.FindLast(wait => wait.Task == returned)?.Begin is not { } call || _operations.Contains(call.Cause))
            return;
        var end = kernel.Trace.Reserve(TraceEvent.Of(now, call.Node, EventKind.Returned, "the scenario's call returns"));
        var begin = TraceEvent.Of(call.At, call.Node, EventKind.Called, "the scenario calls this node") with { Iteration = call.Iteration };
        _returned[end.Id] = (begin with { Id = call.Id, Cause = call.Cause, Call = call.Id }, end with { Call = call.Id });
        kernel.Trace.BeginPart(end);
    }

    /// <summary>Adds the call whose result the scenario is checking to the trace, if there is one.</summary>
    public void NoteWrongResult()
    {
        if (_returned.TryGetValue(kernel.Trace.Cause, out var wrong) && wrong.Return.At.Ticks == kernel.Now)
            kernel.Trace.Insert([wrong.Call, wrong.Return]);
    }

    /// <summary>Adds the waits that have not ended to the trace, except short ones on nodes that the scenario doesn't wait for.</summary>
    public void Note()
    {
        var expected = _overdue ?? _current;
        var now = TimeSpan.FromTicks(kernel.Now);
        var least = (now - (expected?.At ?? TimeSpan.Zero)) / 4;
        TraceEvent[] open = [.. _waits.Where(wait => wait.IsOpen).Select(wait => wait.Begin)];
        TraceEvent[] calls = [.. open.Where(wait => wait.Event == EventKind.Pending && now - wait.At >= least).Take(ShownMax)];
        var waits = open.Where(wait =>
            wait.Event == EventKind.Waits && (now - wait.At >= least || calls.Any(call => call.Node == wait.Node)));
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

    private sealed record Wait(Task Task, Incarnation Node, int Turn, TraceEvent Begin)
    {
        public bool IsOpen => !Task.IsCompleted && Node.IsAlive;
    }
}
