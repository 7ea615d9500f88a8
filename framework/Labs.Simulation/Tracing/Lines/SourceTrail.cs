using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Remembers which line of a submission is acting, so that a report can name the line behind a message or a save.</summary>
/// <remarks>Labs rewrites the submission so that it reports its line just before it acts (<see cref="SourceMarks"/>). This class keeps the
/// line until the action is recorded. It exists only in a traced run, so nothing in this folder may change the run or its hash.</remarks>
internal sealed class SourceTrail
{
    // The last line of the current turn that called each method.
    private readonly Dictionary<string, SourceLine> _callers = new(StringComparer.Ordinal);
    private readonly ConditionalWeakTable<object, Origin> _replies = [];
    private Origin? _acting;

    /// <summary>The calls of the submission by the suite.</summary>
    public EntryEvents Entries { get; } = new();

    /// <summary>The results of the contracts' methods.</summary>
    public ExitEvents Exits => field ??= new ExitEvents(Results);

    /// <summary>The sources of the results that are bytes.</summary>
    public ByteResults Results { get; } = new();

    /// <summary>The uses of channels that may lose an item.</summary>
    public ChannelEvents Channels { get; } = new();

    /// <summary>Returns the node whose code is running; null for the scenario, a probe or a ghost, and after the run's end.</summary>
    public static Incarnation? RunningNode(Kernel kernel) =>
        kernel is { IsOver: false, Current: { IsAlive: true, IsTester: false, Guard.IsInspected: false } node } ? node : null;

    public void BeginTurn()
    {
        Exits.BeginTurn();
        Entries.ForgetAnnouncement();
        _callers.Clear();
        _acting = null;
    }

    public void Acts(SourceLine line, string method) => _acting = new Origin(line, _callers.GetValueOrDefault(method));

    public void Calls(SourceLine line, string method) => _callers[method] = line;

    /// <summary>Records that a call of a contract has returned, so that the suite no longer acts on behalf of its line.</summary>
    public void Asked(Kernel kernel, Task? answer, SourceLine line, string method)
    {
        _acting = null;
        Entries.ForgetAnnouncement();
        if (answer is not null)
            Exits.WatchAnswer(kernel, method, answer, new Origin(line, null));
    }

    /// <summary>Returns a line of a method with its caller; null if the line is 0.</summary>
    public Origin? OriginOf(string file, int line, string method) =>
        line == 0 ? null : new Origin(new SourceLine(file, line), _callers.GetValueOrDefault(method));

    public void Makes(object? reply, SourceLine line, string method, long now)
    {
        if (reply is null)
            return;
        var origin = new Origin(line, _callers.GetValueOrDefault(method));
        _replies.AddOrUpdate(reply, origin with { MadeAt = now });
        Results.LastMade = origin;
    }

    /// <summary>Returns the line that is acting now, and forgets it; null if the code that acts has no marks.</summary>
    public Origin? Take()
    {
        var acting = _acting;
        _acting = null;
        return acting;
    }

    /// <summary>Lets a line that was taken earlier act again, for a message that the framework sends on its behalf.</summary>
    public void Restore(Origin? origin) => _acting = origin;

    /// <summary>Returns the line that made a reply; null if it is unknown.</summary>
    public Origin? MakerOf(object reply) => _replies.TryGetValue(reply, out var origin) ? origin : null;
}
