namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Checks a history against the guarantees that remain in asynchronous mode.</summary>
/// <remarks>
/// <para>A replaced primary may answer anything that it had. So most checks use only answers from a <see cref="Tenure"/>: a time in which
/// no other server can have believed that it is the primary.</para>
/// <para>When the observer learns of a new primary, its tenure begins once there has been no fault and no newer view for
/// <see cref="Pace.Death"/>, and is extended each time the observer sees it again. After <see cref="CatchUp"/> without faults, the backup
/// must have all writes but those of the last <see cref="Durations.Lag"/>. A failover may lose only later writes.</para>
/// </remarks>
internal sealed class AsynchronousWatch(Service service)
{
    private readonly List<Tenure> _tenures = [new() { From = TimeSpan.Zero }];
    private View _view = View.None;
    private TimeSpan _viewSince;

    // The time at which the last fault of the servers or the view service ended; null while there is one. A server that stays down doesn't
    // count. It begins below 0, because a run starts as if the last fault were long ago.
    private TimeSpan? _calmSince = -Rules.Settled.Limit;

    /// <summary>The check that clients don't wait for the backup.</summary>
    public AnswerWatch Answers { get; } = new(service);

    /// <summary>Whether the first primary has not been replaced, as far as the observer knows.</summary>
    public bool HasOnePrimary => _tenures.Count == 1;

    /// <summary>The time after the end of all faults in which the primary sends all that its backup lacks.</summary>
    /// <remarks>A large trial adds 25 ms for each repeated operation: a sixteenth of the 400 ms that each one adds to the cluster's
    /// grace. A staged scenario allows as much for each of its 600.</remarks>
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
        // The backup of a new view gets all that the primary had when the observer last saw the old view.
        if (view != _view)
            (_view, _viewSince, tenure.CopiedUntil) = (view, service.Cluster.World.Now, tenure.To);
        tenure.To = asked;
        // By now, every server has pinged, and knows the view. During a fault, _calmSince is null, and both tests with it are false.
        if (asked - _calmSince >= Pace.Death && asked - _viewSince >= Pace.Death)
            tenure.From ??= asked;
        if (asked - _calmSince >= CatchUp && asked - Durations.Lag > tenure.CopiedUntil)
            tenure.CopiedUntil = asked - Durations.Lag;
        Answers.NoteView(view);
        if (tenure.From is { } from && view.Primary is not null)
            Answers.Check(service.Node(view.Primary), from, asked);
    }

    /// <summary>Checks all answers so far.</summary>
    public void Check()
    {
        // With one primary, the history must be linearizable. But after the tenure's known end, there may be a failover that the observer
        // has not seen yet. An operation that has not returned is not after that end.
        var operations = service.History.Operations;
        if (HasOnePrimary && operations.All(operation => !(operation.Returned > _tenures[0].To)))
        {
            service.CheckHistory();
            return;
        }

        List<(Reading Reading, int Tenure)> readings = [.. Reading.AllOf(service.History)
            .Select(reading => (Reading: reading, Tenure: TenureOf(reading.Get)))
            .Where(one => one.Tenure >= 0)];
        List<Loss> losses = [.. readings.SelectMany(one => one.Reading.Lost.Select(
            write => new Loss(write, TenureOf(write), one.Reading, one.Tenure)))];
        var keepers = readings.SelectMany(one => one.Reading.Kept, (one, write) => (one.Reading, Write: write))
            .ToLookup(one => one.Write, one => one.Reading);
        foreach (var loss in losses)
            CheckLoss(loss, keepers[loss.Write]);

        // A failover may lose only a suffix of the writes. It is enough to check the first lost one, because whatever comes after the
        // others also comes after it.
        foreach (var alike in losses.Where(loss => loss.WrittenIn >= 0).GroupBy(loss => (loss.WrittenIn, loss.ReadIn)))
        {
            var first = alike.MinBy(loss => loss.Write.Returned)!;
            CheckLaterWrites(first, readings.Where(one => one.Tenure >= first.ReadIn).SelectMany(one => one.Reading.Kept));
        }
    }

    private void CheckLoss(Loss loss, IEnumerable<Reading> keepers)
    {
        var (lost, reading) = (loss.Write, loss.Reading);
        if (loss.WrittenIn == loss.ReadIn)
            throw service.History.Unsafe($"{lost}, and the primary stays the same, but {reading}", "lost", lost, reading.Get);
        if (loss.WrittenIn >= 0 && lost.Returned <= _tenures[loss.WrittenIn].CopiedUntil)
            throw service.History.Unsafe(
                $"{lost}, and its primary must have sent it to the backup, but {reading}", "hole", lost, reading.Get);
        if (keepers.FirstOrDefault(later => later.Get.Called > reading.Get.Returned) is { } back)
            throw service.History.Unsafe(
                $"a lost write came back: {lost}; then {reading}; later {back}", "hole", lost, reading.Get, back.Get);
    }

    // A later write of the same primary can't have survived, whatever its key is.
    private void CheckLaterWrites(Loss loss, IEnumerable<ClientOperation> survivors)
    {
        var (lost, reading) = (loss.Write, loss.Reading);
        if (survivors.FirstOrDefault(write => write.Called > lost.Returned && TenureOf(write) == loss.WrittenIn) is { } after)
            throw service.History.Unsafe(
                $"a write was lost, but a later one survived: {lost}; then {after}; but {reading}", "hole", lost, reading.Get, after);
    }

    // Returns the index of the tenure in which an operation was answered; -1 if it is in none, or has not returned.
    private int TenureOf(ClientOperation operation) =>
        _tenures.FindIndex(tenure => tenure.From <= operation.Returned && operation.Returned <= tenure.To);

    /// <summary>A write that a reading lacks, with the tenures of both. A write that was answered between two tenures has -1.</summary>
    private sealed record Loss(ClientOperation Write, int WrittenIn, Reading Reading, int ReadIn);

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
