using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Tracks the phases that a scenario announces, such as "the leader is cut off", so that a failure report can say in which phase
/// each event happened.</summary>
/// <remarks>Phases nest like <c>using</c> blocks, and the innermost one is current. Changes of phase are kept in a list beside the trace,
/// and not as events, so that adding an announcement to a scenario doesn't renumber its events.</remarks>
internal sealed class Announcer(Trace trace)
{
    private static readonly Announcement NoPhase = new("", null);

    private readonly List<Phase> _openPhases = [];
    private readonly List<Announcement> _changes = [];
    private readonly ConditionalWeakTable<Exception, Announcement> _phaseOfException = [];

    /// <summary>A do-nothing substitute for the result of <see cref="Begin"/>, for runs that record no events and so have no
    /// announcer.</summary>
    public static IDisposable Unrecorded { get; } = new Phase(null, NoPhase);

    private Announcement Current => _openPhases is [.., var last] ? last.Announcement : NoPhase;

    /// <summary>Begins a phase. Disposing of the result ends the phase, along with any later phases that are still open.</summary>
    public IDisposable Begin(string text, SourceLine? source)
    {
        var phase = new Phase(this, string.IsNullOrWhiteSpace(text) ? NoPhase : new Announcement(text, source));
        _openPhases.Add(phase);
        ChangeTo(Current);
        return phase;
    }

    /// <summary>
    /// Remembers the current phase for <see cref="RestorePhaseOf"/> when the scenario throws. A rethrow keeps the original phase.
    /// </summary>
    public void RememberPhaseOf(Exception error) => _phaseOfException.TryAdd(error, Current);

    /// <summary>Restores the phase in which the exception that ends the run was thrown.</summary>
    /// <remarks>By the time the exception is caught, unwinding may have disposed of that phase, but the report must still name
    /// it.</remarks>
    public void RestorePhaseOf(Exception error)
    {
        if (_phaseOfException.TryGetValue(error, out var phase))
            ChangeTo(phase);
    }

    public void EndAll()
    {
        _openPhases.Clear();
        ChangeTo(NoPhase);
    }

    /// <summary>Returns the changes of phase, oldest first, with event numbers as renumbered by <see cref="FinalTrace"/>.</summary>
    public IReadOnlyList<Announcement> ToList() =>
        _changes.ConvertAll(change => change with { AfterEvent = trace.Final.NumberOfLastUpTo(change.AfterEvent) });

    private void End(Phase phase)
    {
        int index = _openPhases.LastIndexOf(phase);
        // The phase may have ended already, for example together with an earlier one.
        if (index < 0)
            return;
        _openPhases.RemoveRange(index, _openPhases.Count - index);
        ChangeTo(Current);
    }

    private void ChangeTo(Announcement phase) => _changes.Add(phase with { AfterEvent = trace.NextNumber - 1 });

    private sealed class Phase(Announcer? announcer, Announcement announcement) : IDisposable
    {
        public Announcement Announcement => announcement;

        public void Dispose() => announcer?.End(this);
    }
}
