namespace Labs.Simulation;

/// <summary>Filters and records the faults and delays of a run, so that a failure can be <i>shrunk</i>: repeated with fewer and fewer of
/// them.</summary>
/// <remarks>
/// <para>Each fault, unusual delay or unusual order is a <see cref="Deviation"/> from an undisturbed run. Its key, such as
/// <c>crash raft/1 #2</c>, is the same in every run of the seed. Code that is about to cause a deviation asks this class first, and the
/// deviation happens only if the run's <see cref="Schedule"/> allows its key. A run without a schedule has no instance of this
/// class.</para>
/// <para>Leaving out deviations must never make a correct solution fail, which <c>labs soak --subsets</c> and <c>labs phantoms</c> test. A
/// scenario's own check may rely on a fault, so if it fails while a fault is left out, the run is only inconclusive
/// (<see cref="RunJudge.FailScenario"/>). A broken invariant still counts.</para>
/// </remarks>
internal sealed class DeviationFilter(Schedule schedule, Kernel kernel)
{
    // Null if the schedule allows everything. An entry that is only a kind, such as "crash", allows every deviation of that kind.
    private readonly HashSet<string>? _allowedKeys = schedule.Keys is null ? null : new(schedule.Keys, StringComparer.Ordinal);
    private readonly HashSet<string> _allowedKinds = [.. (schedule.Keys ?? []).Where(IsKind)];
    private readonly Dictionary<string, Deviation> _used = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _lastOrdinalByKey = new(StringComparer.Ordinal);

    /// <summary>The deviations that happened, in the order of their first occurrence.</summary>
    public IReadOnlyList<Deviation> Recorded => [.. _used.Values];

    /// <summary>The keys that the schedule lists, but that never came up in this run. Entries that are only a kind are not
    /// included.</summary>
    public IReadOnlyList<string> UnusedKeys => [.. (schedule.Keys ?? []).Where(key => !IsKind(key) && !_used.ContainsKey(key))];

    /// <summary>The number of the trace event that describes the latest deviation.</summary>
    public int LatestEvent { get; private set; }

    /// <summary>The key of the first fault that the scenario injected but the schedule left out; null if there is none.</summary>
    public string? FirstSuppressedFault { get; private set; }

    public Schedule Schedule => schedule;

    /// <summary>The keys of the schedule; null if it allows everything.</summary>
    public IReadOnlyList<string>? Keys => schedule.Keys;

    /// <summary>Whether the scenario follows a <i>plan</i> of generated steps, which decides its faults and operations.</summary>
    /// <remarks>A plan is shrunk by removing whole steps. So the steps themselves are the deviations, and the faults and operations that a
    /// step itself causes are neither filtered nor recorded.</remarks>
    public bool IsPlanned { get; set; }

    /// <summary>Returns whether the schedule allows a deviation that the seed or the scenario has chosen, and if so, records it
    /// once.</summary>
    /// <param name="text">Describes the deviation. It is called only in a traced run.</param>
    public bool TryRecord(string key, Func<string> text)
    {
        if (_allowedKeys is not null && !_allowedKeys.Contains(key)
            && !(_allowedKinds.Count > 0 && _allowedKinds.Contains(key.Split(' ', 2)[0])))
            return false;
        if (!_used.ContainsKey(key))
            Record(new Deviation(key, kernel.IsTraced ? text() : "", TimeSpan.FromTicks(kernel.Now)));
        return true;
    }

    /// <summary>Records a deviation without consulting the schedule. Its key must not have been recorded before.</summary>
    public void Record(Deviation deviation)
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

    /// <summary>
    /// Like <see cref="TryRecord"/>, for the next in a series of similar deviations, such as the operations of one client.
    /// </summary>
    /// <remarks>This method appends <c>#1</c>, <c>#2</c> and so on to the key. Deviations that are left out are counted too, so that the
    /// later ones keep their keys.</remarks>
    public bool TryRecordNext(string key, Func<string> text)
    {
        if (IsPlanned)
            return true;
        var ordinal = _lastOrdinalByKey[key] = _lastOrdinalByKey.GetValueOrDefault(key) + 1;
        return TryRecord($"{key} #{ordinal}", text);
    }

    /// <summary>Like <see cref="TryRecordNext"/>, for a fault that the scenario injects, and on which its later checks may therefore
    /// rely.</summary>
    public bool TryRecordFault(string key, Func<string> text)
    {
        if (TryRecordNext(key, text))
            return true;
        FirstSuppressedFault ??= $"{key} #{_lastOrdinalByKey[key]}";
        return false;
    }
}
