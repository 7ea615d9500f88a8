using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Remembers which phase the scenario is in at each event, in a traced run.</summary>
/// <remarks>An announcement is not an event, so adding one to a scenario changes no event's number.</remarks>
internal sealed class Announcer(Trace trace)
{
    private static readonly Announcement Silence = new("", null);

    private readonly List<Phase> _open = [];
    private readonly List<Announcement> _changes = [];
    private readonly ConditionalWeakTable<Exception, Announcement> _thrown = [];

    /// <summary>The phase of an untraced run, which does nothing.</summary>
    public static IDisposable Unrecorded { get; } = new Phase(null, Silence);

    private Announcement Current => _open is [.., var last] ? last.Announcement : Silence;

    /// <summary>Begins a phase. Disposing of the result ends it, and all that have begun since.</summary>
    public IDisposable Begin(string text, SourceLine? source)
    {
        var phase = new Phase(this, string.IsNullOrWhiteSpace(text) ? Silence : new Announcement(text, source));
        _open.Add(phase);
        ChangeTo(Current);
        return phase;
    }

    /// <summary>Records the phase in which the suite first throws an exception.</summary>
    public void NoteThrown(Exception error) => _thrown.TryAdd(error, Current);

    /// <summary>Goes back to the phase of an exception that ends the run, because it may have left that phase's block.</summary>
    public void EndBy(Exception error)
    {
        if (_thrown.TryGetValue(error, out var phase))
            ChangeTo(phase);
    }

    public void EndAll()
    {
        _open.Clear();
        ChangeTo(Silence);
    }

    /// <summary>Returns the changes of the phase, oldest first, with the final numbers of their events.</summary>
    public IReadOnlyList<Announcement> ToList() =>
        _changes.ConvertAll(change => change with { AfterEvent = trace.Final.NumberOfLastUpTo(change.AfterEvent) });

    private void End(Phase phase)
    {
        int index = _open.LastIndexOf(phase);
        if (index < 0)
            return;
        _open.RemoveRange(index, _open.Count - index);
        ChangeTo(Current);
    }

    private void ChangeTo(Announcement phase) => _changes.Add(phase with { AfterEvent = trace.NextNumber - 1 });

    private sealed class Phase(Announcer? announcer, Announcement announcement) : IDisposable
    {
        public Announcement Announcement => announcement;

        public void Dispose() => announcer?.End(this);
    }
}
