using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Remembers the marked lines of a submission until the events that they cause are recorded.</summary>
internal sealed class SourceTrail
{
    // The last line of the current turn that called each method.
    private readonly Dictionary<string, SourceLine> _callers = new(StringComparer.Ordinal);
    private readonly ConditionalWeakTable<object, Origin> _replies = [];
    private Origin? _acting;

    /// <summary>The calls of the submission by the suite.</summary>
    public EntryEvents Entries { get; } = new();

    public void BeginTurn()
    {
        Entries.LeaveOut(null);
        _callers.Clear();
        _acting = null;
    }

    public void Acts(SourceLine line, string method) => _acting = new Origin(line, _callers.GetValueOrDefault(method));

    public void Calls(SourceLine line, string method) => _callers[method] = line;

    public void Makes(object? reply, SourceLine line, string method)
    {
        if (reply is not null)
            _replies.AddOrUpdate(reply, new Origin(line, _callers.GetValueOrDefault(method)));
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
