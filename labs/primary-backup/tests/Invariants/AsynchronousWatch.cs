namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Checks a history against the guarantees that remain in asynchronous mode.</summary>
/// <remarks>A replaced primary may answer anything that it had. So most checks use only answers from a <see cref="Tenure"/>: a time in
/// which no other server can have believed that it is the primary.</remarks>
internal sealed class AsynchronousWatch(Service service)
{
    private readonly List<Tenure> _tenures = [new() { From = TimeSpan.Zero }];
    private View _view = View.None;
    private TimeSpan _viewSince;

    // The time at which the last fault of the servers or the view service ended; null while there is one. A server that stays down doesn't
    // count.
    private TimeSpan? _calmSince = -Rules.Settled.Limit;

    /// <summary>Whether the first primary has not been replaced, as far as the observer knows.</summary>
    public bool HasOnePrimary => _tenures.Count == 1;

    /// <summary>The time after the end of all faults in which the primary sends all that its backup lacks.</summary>
    /// <remarks>A large trial adds 25 ms for each repeated operation. A staged scenario allows as much for each of its 600.</remarks>
    public TimeSpan CatchUp => Rules.Settled.Limit + Durations.Lag + (service.Cluster.Grace / 16);

    /// <summary>Records that a fault has begun or ended.</summary>
    /// <param name="isAnyLeft">Whether any fault is in force now.</param>
    public void NoteFaults(bool isAnyLeft) => _calmSince = isAnyLeft ? null : service.Cluster.World.Now;

    /// <summary>Records a view that the observer was told, and the time at which it asked.</summary>
    public void NoteView(View view, TimeSpan asked)
    {
        // It takes three views until a replaced primary is the primary again.
        if (view.Number > _view.Number + 2 || (view.Primary != _view.Primary && _view.Number > 0))
            _tenures.Add(new Tenure());
        var tenure = _tenures[^1];
        // The backup of a new view gets all data.
        if (view != _view)
            (_view, _viewSince, tenure.CopiedUntil) = (view, service.Cluster.World.Now, tenure.To);
        tenure.To = asked;
        // By now, every server has pinged, and knows the view.
        if (asked - _calmSince >= Pace.Death && asked - _viewSince >= Pace.Death)
            tenure.From ??= asked;
        if (asked - _calmSince >= CatchUp && asked - Durations.Lag > tenure.CopiedUntil)
            tenure.CopiedUntil = asked - Durations.Lag;
    }

    /// <summary>Checks all answers so far.</summary>
    public void Check()
    {
        // The observer may not have seen the last change yet.
        var operations = service.History.Operations;
        if (HasOnePrimary && operations.All(operation => !(operation.Returned > _tenures[0].To)))
        {
            service.CheckHistory();
            return;
        }

        // A value shows which writes it contains only if their texts differ, and none is a part of another.
        var clear = operations.Where(operation => operation.Kind != OperationKind.Get).GroupBy(write => write.Key)
            .Where(writes => writes.All(write => write.Value is ['[', .. var text, ']'] && text.All(char.IsAsciiLetterOrDigit))
                && writes.DistinctBy(write => write.Value).Count() == writes.Count())
            .ToDictionary(writes => writes.Key, writes => writes.ToList());
        List<Reading> readings = [.. operations
            .Where(get => get is { Kind: OperationKind.Get, Returned: not null } && clear.ContainsKey(get.Key))
            .Select(get => Read(get, clear[get.Key]))
            .Where(reading => reading.Tenure >= 0)];
        foreach (var reading in readings)
        {
            foreach (var lost in reading.Lost)
                CheckLoss(lost, reading, readings);
        }
    }

    private Reading Read(ClientOperation get, List<ClientOperation> writes)
    {
        var value = get.Value!;
        var kept = writes.Where(write => write.Called < get.Returned && value.Contains(write.Value!, StringComparison.Ordinal))
            .OrderBy(write => value.IndexOf(write.Value!, StringComparison.Ordinal))
            .ToList();
        if (kept.Find(write => value.Split(write.Value).Length > 2) is { } twice)
            throw service.History.Unsafe($"{twice}, but {Say(get)}", "done-twice", twice, get);
        if (string.Concat(kept.Select(write => write.Value)) != value || kept.Skip(1).Any(write => write.Kind == OperationKind.Put))
            throw service.History.Unsafe($"{Say(get)}, which no order of the writes can produce", "wrong-answer", get);
        if (kept.Where((write, place) => kept.Take(place).Any(other => write.Returned < other.Called)).FirstOrDefault() is { } early)
            throw service.History.Unsafe($"{early} before an earlier part of the value was written, but {Say(get)}", "hole", early, get);

        // A write that is missing may have been overwritten, unless it began after the put that the value starts with.
        var put = kept is [{ Kind: OperationKind.Put } first, ..] ? first : null;
        var lost = writes.Except(kept).Where(write => write.Returned < get.Called && (put is null || put.Returned < write.Called));
        return new(get, TenureOf(get), kept, [.. lost]);
    }

    private void CheckLoss(ClientOperation lost, Reading reading, List<Reading> readings)
    {
        var (tenure, get) = (TenureOf(lost), reading.Get);
        if (tenure == reading.Tenure)
            throw service.History.Unsafe($"{lost}, and the primary stays the same, but {Say(get)}", "lost", lost, get);
        if (tenure >= 0 && lost.Returned <= _tenures[tenure].CopiedUntil)
            throw service.History.Unsafe($"{lost}, and its primary must have sent it to the backup, but {Say(get)}", "hole", lost, get);
        if (readings.Find(later => later.Get.Called > get.Returned && later.Kept.Contains(lost)) is { } back)
            throw service.History.Unsafe(
                $"a lost write came back: {lost}; then {Say(get)}; later {Say(back.Get)}", "hole", lost, get, back.Get);

        // A later write of the same primary can't have survived, whatever its key is.
        var after = readings.Where(other => other.Tenure >= reading.Tenure).SelectMany(other => other.Kept)
            .FirstOrDefault(write => tenure >= 0 && TenureOf(write) == tenure && write.Called > lost.Returned);
        if (after is not null)
            throw service.History.Unsafe(
                $"a write was lost, but a later one survived: {lost}; then {after}; but {Say(get)}", "hole", lost, get, after);
    }

    private int TenureOf(ClientOperation operation) =>
        _tenures.FindIndex(tenure => tenure.From <= operation.Returned && operation.Returned <= tenure.To);

    private static string Say(ClientOperation get) => $"{get} and is told \"{get.Value}\"";

    /// <summary>The answer to a get, with the writes that it contains, and the answered ones that it certainly lacks.</summary>
    private sealed record Reading(ClientOperation Get, int Tenure, List<ClientOperation> Kept, List<ClientOperation> Lost);

    private sealed class Tenure
    {
        /// <summary>The time from which all earlier primaries certainly know that they were replaced, if any.</summary>
        public TimeSpan? From { get; set; }

        /// <summary>The last time at which the primary certainly had its role.</summary>
        public TimeSpan To { get; set; }

        /// <summary>The time up to which all answered operations must reach any backup that takes over.</summary>
        public TimeSpan CopiedUntil { get; set; }
    }
}
