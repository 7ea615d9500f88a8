namespace Labs.Simulation;

/// <summary>Decides which faults and delays happen in a run with a schedule, and lists them, so that a failure can be shrunk.</summary>
/// <remarks>Each fault, unusual delay or unusual order is a <see cref="Deviation"/> from an undisturbed run, and has a key that is the same
/// in every run of its seed. A <see cref="Schedule"/> lists the keys that may happen. Leaving out deviations must never make a correct
/// solution fail. A scenario's own check may rely on a fault, so if it fails while a fault is left out, the run is inconclusive
/// (<see cref="RunJudge.FailScenario"/>). A broken invariant still counts. <c>labs soak --subsets</c> and <c>labs phantoms</c> test
/// that.</remarks>
internal sealed class Deviations(Schedule schedule, Kernel kernel)
{
    private readonly HashSet<string>? _listed = schedule.Keys is null ? null : new(schedule.Keys, StringComparer.Ordinal);
    private readonly HashSet<string> _kinds = [.. (schedule.Keys ?? []).Where(IsKind)];
    private readonly Dictionary<string, Deviation> _used = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _ordinals = new(StringComparer.Ordinal);

    /// <summary>The deviations that happened, in the order of their first occurrence.</summary>
    public IReadOnlyList<Deviation> Used => [.. _used.Values];

    /// <summary>The keys of the schedule that were never used.</summary>
    public IReadOnlyList<string> Unused => [.. (schedule.Keys ?? []).Where(key => !IsKind(key) && !_used.ContainsKey(key))];

    /// <summary>The number of the event that describes the latest deviation.</summary>
    public int LatestEvent { get; private set; }

    /// <summary>The key of the first injected fault that was left out.</summary>
    public string? FirstSuppressedFault { get; private set; }

    public Schedule Schedule => schedule;

    /// <summary>The keys of the schedule; null if it allows everything.</summary>
    public IReadOnlyList<string>? Keys => schedule.Keys;

    /// <summary>Whether a plan decides the faults and operations. Its steps are then the deviations, and all that they do
    /// happens.</summary>
    public bool IsPlanned { get; set; }

    /// <summary>Whether the schedule allows a deviation that the seed or the scenario has chosen.</summary>
    public bool Happens(string key, Func<string> text)
    {
        if (_listed is not null && !_listed.Contains(key) && !(_kinds.Count > 0 && _kinds.Contains(key.Split(' ', 2)[0])))
            return false;
        if (!_used.ContainsKey(key))
            Note(new Deviation(key, kernel.IsTraced ? text() : "", TimeSpan.FromTicks(kernel.Now)));
        return true;
    }

    public void Note(Deviation deviation)
    {
        _used.Add(deviation.Key, deviation);
        string kind = deviation.Key.Split(' ', 2)[0];
        LatestEvent = kernel.Trace.Record(TraceEvent.Of(deviation.At, "world", EventKind.Deviates, deviation.Text) with
        {
            Type = kind,
            Value = deviation.Key,
        });
    }

    private static bool IsKind(string key) => !key.Contains(' ', StringComparison.Ordinal);

    /// <summary>Whether the schedule allows the next of several similar deviations, such as the operations of a client.</summary>
    /// <remarks>This method adds the number of the deviation to its key.</remarks>
    public bool HappensNext(string key, Func<string> text)
    {
        if (IsPlanned)
            return true;
        var ordinal = _ordinals[key] = _ordinals.GetValueOrDefault(key) + 1;
        return Happens($"{key} #{ordinal}", text);
    }

    /// <summary>Whether the schedule allows a fault that the scenario injects.</summary>
    public bool FaultHappens(string key, Func<string> text)
    {
        if (HappensNext(key, text))
            return true;
        FirstSuppressedFault ??= $"{key} #{_ordinals[key]}";
        return false;
    }
}
