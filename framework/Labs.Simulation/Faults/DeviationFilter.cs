namespace Labs.Simulation;

/// <summary>Filters and records the faults and delays of a run, so that a failure can be <i>shrunk</i>: repeated with fewer and fewer of
/// them.</summary>
/// <remarks>
/// <para>Each fault, unusual delay or unusual order is a <see cref="Deviation"/> from an undisturbed run. Its <i>key</i>, such as <c>crash
/// raft/1 #2</c>, must be the same in every run of the seed. The key's first word is the deviation's <i>kind</i>.</para>
/// <para>The run's <see cref="Schedule"/> lists the allowed keys. Code that is about to cause a deviation calls one of the <c>Try</c>
/// methods first, and leaves the deviation out if the result is false. A run without a schedule has no instance of this class.</para>
/// <para>Leaving out deviations must never make a correct solution fail. The commands <c>labs soak --subsets</c> and <c>labs phantoms</c>
/// test this.</para>
/// </remarks>
internal sealed class DeviationFilter(Schedule schedule, Kernel kernel)
{
    // Null if the schedule allows everything. An entry that is only a kind, such as "crash", allows every deviation of that kind.
    private readonly HashSet<string>? _allowedKeys = schedule.Keys is null ? null : new(schedule.Keys, StringComparer.Ordinal);
    private readonly HashSet<string> _allowedKinds = [.. (schedule.Keys ?? []).Where(IsKind)];
    private readonly Dictionary<string, Deviation> _recordedByKey = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _lastOrdinalByKey = new(StringComparer.Ordinal);

    /// <summary>The deviations that happened, in the order of their first occurrence.</summary>
    public IReadOnlyList<Deviation> Recorded => [.. _recordedByKey.Values];

    /// <summary>The keys that the schedule lists, but that never came up in this run. Entries that are only a kind are not
    /// included.</summary>
    public IReadOnlyList<string> UnusedKeys =>
        [.. (schedule.Keys ?? []).Where(key => !IsKind(key) && !_recordedByKey.ContainsKey(key))];

    /// <summary>The number of the trace event that describes the latest deviation.</summary>
    public int LatestEvent { get; private set; }

    /// <summary>The key of the first fault that the scenario injected but the schedule left out; null if there is none.</summary>
    /// <remarks>If a check of the scenario fails while a fault is left out, the run is only inconclusive
    /// (<see cref="RunJudge.FailScenario"/>). This key extends that rule to the checks that also rely on faults which have already ended.
    /// A broken invariant still counts.</remarks>
    public string? FirstSuppressedFault { get; private set; }

    public Schedule Schedule => schedule;

    /// <summary>The keys of the schedule; null if it allows everything.</summary>
    public IReadOnlyList<string>? Keys => schedule.Keys;

    /// <summary>Whether the scenario follows a <i>plan</i> of generated steps, which decides its faults and operations.</summary>
    /// <remarks>A plan is shrunk by removing whole steps, so each step is one deviation, added with <see cref="Record"/>. The faults and
    /// operations that the step itself causes are neither filtered nor recorded.</remarks>
    public bool IsPlanned { get; set; }

    /// <summary>Returns whether the schedule allows a deviation, and records an allowed deviation the first time that its key comes
    /// up.</summary>
    /// <param name="text">Describes the deviation. It is called only in a <i>traced</i> run, which records events for a report.</param>
    public bool TryRecord(string key, Func<string> text)
    {
        if (_allowedKeys is not null && !_allowedKeys.Contains(key)
            && !(_allowedKinds.Count > 0 && _allowedKinds.Contains(key.Split(' ', 2)[0])))
            return false;
        if (!_recordedByKey.ContainsKey(key))
            Record(new Deviation(key, kernel.IsTraced ? text() : "", TimeSpan.FromTicks(kernel.Now)));
        return true;
    }

    /// <summary>Records a deviation without consulting the schedule. Its key must not have been recorded before.</summary>
    public void Record(Deviation deviation)
    {
        _recordedByKey.Add(deviation.Key, deviation);
        string kind = deviation.Key.Split(' ', 2)[0];
        // The trace attributes faults to "world" instead of a node.
        LatestEvent = kernel.Trace.Record(TraceEvent.Of(deviation.At, "world", EventKind.Deviates, deviation.Text) with
        {
            Type = kind,
            Value = deviation.Key,
        });
    }

    private static bool IsKind(string key) => !key.Contains(' ', StringComparison.Ordinal);

    /// <summary>Like <see cref="TryRecord"/>, for the next in a series of similar deviations, such as one client's operations.</summary>
    /// <remarks>This method appends <c>#1</c>, <c>#2</c> and so on to the key. Deviations that are left out are counted too, so that the
    /// later ones keep their keys.</remarks>
    public bool TryRecordNext(string key, Func<string> text)
    {
        if (IsPlanned)
            return true;
        var ordinal = _lastOrdinalByKey[key] = _lastOrdinalByKey.GetValueOrDefault(key) + 1;
        return TryRecord($"{key} #{ordinal}", text);
    }

    /// <summary>Like <see cref="TryRecordNext"/>, for a fault that the scenario injects. The first such fault that is left out
    /// becomes the <see cref="FirstSuppressedFault"/>.</summary>
    public bool TryRecordFault(string key, Func<string> text)
    {
        if (TryRecordNext(key, text))
            return true;
        FirstSuppressedFault ??= $"{key} #{_lastOrdinalByKey[key]}";
        return false;
    }
}
