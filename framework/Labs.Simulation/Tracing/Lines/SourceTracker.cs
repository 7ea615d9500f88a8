using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Remembers which line of a submission is acting, so that a report can name the line behind a message or a save.</summary>
/// <remarks>For example, line 10 calls <c>Persist</c>, whose line 50 saves. Woven code reports line 10 to <see cref="AddCaller"/>, and then
/// line 50 to <see cref="AboutToAct"/>. The disk records the save, and gets both lines from <see cref="TakeActing"/>. A reply is sent only
/// after its handler has returned, so its line is kept with the object instead.</remarks>
internal sealed class SourceTracker
{
    // For each method, the last line of the current turn that called it.
    private readonly Dictionary<string, SourceLine> _callers = new(StringComparer.Ordinal);
    private readonly ConditionalWeakTable<object, Origin> _makers = [];
    private Origin? _acting;

    public void BeginTurn()
    {
        _callers.Clear();
        _acting = null;
    }

    public void AddCaller(SourceLine line, string calledMethod) => _callers[calledMethod] = line;

    /// <summary>Pairs a line of a method with the line that has called this method in the current turn.</summary>
    public Origin OriginOf(SourceLine line, string method) => new(line, _callers.GetValueOrDefault(method));

    public void AboutToAct(SourceLine line, string method) => _acting = OriginOf(line, method);

    /// <summary>Sets the acting line, for example to one that was taken earlier, if the framework sends a message on its behalf.</summary>
    public void SetActing(Origin? origin) => _acting = origin;

    /// <summary>Returns the line that is acting now, and forgets it; null if the acting code isn't woven.</summary>
    public Origin? TakeActing()
    {
        var acting = _acting;
        _acting = null;
        return acting;
    }

    public void AddMaker(object reply, Origin maker) => _makers.AddOrUpdate(reply, maker);

    /// <summary>Returns the line that made a reply; null if it is unknown.</summary>
    public Origin? MakerOf(object reply) => _makers.TryGetValue(reply, out var origin) ? origin : null;
}
