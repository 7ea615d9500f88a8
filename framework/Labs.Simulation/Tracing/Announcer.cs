using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Tracks the phases that a scenario announces, such as "the leader is cut off", so that a failure report can say in which phase
/// each event happened.</summary>
/// <remarks>Phases nest like <c>using</c> blocks, and the innermost one is current. Changes of phase are not events of the trace, so that
/// adding an announcement to a scenario doesn't renumber its events. They are kept in a separate list, each with the number of the event
/// that it follows.</remarks>
internal sealed class Announcer(Trace trace)
{
    private static readonly Announcement NoPhase = new("", Source: null);

    private readonly List<Phase> _openPhases = [];
    private readonly List<Announcement> _changes = [];
    private readonly ConditionalWeakTable<Exception, Announcement> _phaseOfException = [];

    /// <summary>A do-nothing substitute for the result of <see cref="Begin"/>, for runs that record no events and so have no
    /// announcer.</summary>
    public static IDisposable Unrecorded { get; } = new Phase(announcer: null, NoPhase);

    private Announcement Current => _openPhases is [.., var last] ? last.Announcement : NoPhase;

    /// <summary>Begins a phase. Disposing of the result ends the phase, along with any later phases that are still open.</summary>
    /// <param name="text">The description for the report. If it is blank, the scenario is in no phase meanwhile.</param>
    /// <param name="source">The line of the test suite that begins the phase, if any.</param>
    public IDisposable Begin(string text, SourceLine? source)
    {
        var phase = new Phase(this, string.IsNullOrWhiteSpace(text) ? NoPhase : new Announcement(text, source));
        _openPhases.Add(phase);
        ChangeTo(Current);
        return phase;
    }

    /// <summary>Remembers the current phase for <see cref="RestorePhaseOf"/>. A rethrow keeps the original phase.</summary>
    /// <remarks>It must be called at the moment when the scenario throws, before any unwinding (as a first-chance exception).</remarks>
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

    /// <summary>Returns the changes of phase, oldest first, once the run has ended.</summary>
    /// <remarks>The trace renumbers its events at the end. <c>NumberOfLastUpTo</c> gives the new number of an event or, if the trace
    /// doesn't contain that event, of the nearest earlier one.</remarks>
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
