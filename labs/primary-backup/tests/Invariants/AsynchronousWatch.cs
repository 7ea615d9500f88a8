namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Checks the clients' history against the guarantees of asynchronous mode (part C), where a primary answers before its backup has
/// the operation.</summary>
/// <remarks>
/// <para>As long as the primary stays the same, the history must be linearizable. A failover may lose writes, but only the old primary's
/// latest writes, and a lost write must never come back.</para>
/// <para>A primary that doesn't know that it was replaced may rightly return stale values. So most checks use only answers given during a
/// <see cref="Tenure"/>: a period in which no other server can have believed that it is the primary.</para>
/// <para>The tests can't see what servers believe, so tenures are estimated from the faults and from an <i>observer</i>, which polls the
/// view service for the <i>view</i>, its numbered choice of a primary and a backup. A new primary's tenure begins after
/// <see cref="Pace.Death"/> (five ping intervals) without a fault or a new view, and is extended by each poll that shows the same primary.
/// The estimates must err on the short side, or a correct solution could fail.</para>
/// <para>A backup may trail its primary by <see cref="Durations.Lag"/>, and by more during faults. But after <see cref="CatchUp"/> without
/// faults, a failover may lose only the writes of the last <see cref="Durations.Lag"/>.</para>
/// </remarks>
internal sealed class AsynchronousWatch(Service service)
{
    // Oldest first. The first primary has no predecessor, so its tenure begins at once.
    private readonly List<Tenure> _tenures = [new() { From = TimeSpan.Zero }];

    private View _view = View.None;
    private TimeSpan _viewSince;

    // The time at which the last fault of the servers or the view service ended; null during such a fault. A server that stays down doesn't
    // count as a fault. A run starts as if the time for recovering from a fault (Rules.Settled) had already passed.
    private TimeSpan? _calmSince = -Rules.Settled.Limit;

    /// <summary>The check that clients don't wait for the backup.</summary>
    public AnswerWatch Answers { get; } = new(service);

    /// <summary>Whether the first primary has not been replaced, as far as the observer knows.</summary>
    public bool HasFirstPrimary => _tenures.Count == 1;

    /// <summary>The time that the primary gets, after the end of all faults, to send everything that its backup lacks.</summary>
    /// <remarks>The first two terms are the README's limits for recovery and for the lag. <c>Grace</c> is the extra time that waits get in
    /// a trial with much data, and grows by 400 ms per repeated operation. A sixteenth of that allows 25 ms for sending each operation,
    /// which is also what the scripted test of a large backlog allows: 15 s for 600 appends.</remarks>
    public TimeSpan CatchUp => Rules.Settled.Limit + Durations.Lag + (service.Cluster.Grace / 16);

    /// <summary>Records that a fault has begun or ended.</summary>
    /// <param name="isAnyLeft">Whether any fault is in force now.</param>
    public void RecordFaultChange(bool isAnyLeft) => _calmSince = isAnyLeft ? null : service.Cluster.World.Now;

    /// <summary>Updates the tenures with the result of a poll, and checks for overdue operations.</summary>
    /// <param name="view">The view that the observer got.</param>
    /// <param name="asked">The time at which the observer sent its request. The view can't have been replaced before then.</param>
    public void RecordAndCheckView(View view, TimeSpan asked)
    {
        // A new primary gets a new tenure. So does the same primary after a jump of three or more views: between two polls, it may have
        // been replaced, become the backup, and been promoted again.
        if (view.Number > _view.Number + 2 || (view.Primary != _view.Primary && _view.Number > 0))
            _tenures.Add(new Tenure());
        var tenure = _tenures[^1];
        // The backup of a new view gets a copy of the primary's data, which includes all writes from before the last poll of the old view.
        if (view != _view)
            (_view, _viewSince, tenure.CopiedUntil) = (view, service.Cluster.World.Now, tenure.To);
        tenure.To = asked;
        // After Pace.Death, every server has pinged and knows the view. During a fault, _calmSince is null, so neither "if" applies.
        if (asked - _calmSince >= Pace.Death && asked - _viewSince >= Pace.Death)
            tenure.From ??= asked;
        if (asked - _calmSince >= CatchUp && asked - Durations.Lag > tenure.CopiedUntil)
            tenure.CopiedUntil = asked - Durations.Lag;
        Answers.RecordView(view);
        if (tenure.From is { } from && view.Primary is not null)
            Answers.Check(service.Node(view.Primary), from, asked);
    }

    /// <summary>Checks the results of all operations so far. It can be called at any moment of the run.</summary>
    public void Check()
    {
        // If the first primary has certainly given all answers, check linearizability. An answer after its tenure's known end is uncertain,
        // because it may follow a failover that the observer hasn't seen yet. Pending operations pass, because their Returned is null.
        var operations = service.History.Operations;
        if (HasFirstPrimary && operations.All(operation => !(operation.Returned > _tenures[0].To)))
        {
            service.CheckHistory();
            return;
        }

        // Otherwise, judge the gets that lie in a tenure. A Reading is a get, with the writes that its value contains (Kept) and the
        // earlier writes that it lacks (Lost). AnalyzeGets itself fails the run at a value that no order of the writes can produce.
        List<(Reading Reading, int Tenure)> readings = [.. Reading.AnalyzeGets(service.History)
            .Select(reading => (Reading: reading, Tenure: TenureOf(reading.Get)))
            .Where(entry => entry.Tenure >= 0)];
        List<Loss> losses = [.. readings.SelectMany(entry => entry.Reading.Lost.Select(
            write => new Loss(write, TenureOf(write), entry.Reading, entry.Tenure)))];
        var readingsWithWrite = readings.SelectMany(entry => entry.Reading.Kept, (entry, write) => (entry.Reading, Write: write))
            .ToLookup(entry => entry.Write, entry => entry.Reading);
        foreach (var loss in losses)
            CheckLoss(loss, readingsWithWrite[loss.Write]);

        // A failover may lose only a suffix of the writes. For each pair of tenures, it is enough to check the earliest lost write, because
        // any write that follows another lost write also follows the earliest.
        foreach (var sameTenures in losses.Where(loss => loss.WrittenIn >= 0).GroupBy(loss => (loss.WrittenIn, loss.ReadIn)))
        {
            var first = sameTenures.MinBy(loss => loss.Write.Returned)!;
            CheckLaterWrites(first, readings.Where(entry => entry.Tenure >= first.ReadIn).SelectMany(entry => entry.Reading.Kept));
        }
    }

    // A write may be missing only after a change of primary, only if it wasn't yet due at the backup, and only if no later get shows it.
    // History.Unsafe fails the run. Its arguments are the message, a name that selects the rule to cite, and the operations to highlight.
    private void CheckLoss(Loss loss, IEnumerable<Reading> readingsWithWrite)
    {
        var (lost, reading) = (loss.Write, loss.Reading);
        if (loss.WrittenIn == loss.ReadIn)
            throw service.History.Unsafe($"{lost}, and the primary stays the same, but {reading}", "lost", lost, reading.Get);
        if (loss.WrittenIn >= 0 && lost.Returned <= _tenures[loss.WrittenIn].CopiedUntil)
            throw service.History.Unsafe(
                $"{lost}, and its primary must have sent it to the backup, but {reading}", "hole", lost, reading.Get);
        if (readingsWithWrite.FirstOrDefault(later => later.Get.Called > reading.Get.Returned) is { } comeback)
            throw service.History.Unsafe(
                $"a lost write came back: {lost}; then {reading}; later {comeback}", "hole", lost, reading.Get, comeback.Get);
    }

    // Once a write is lost, no later write of the same primary may survive, whatever its key.
    private void CheckLaterWrites(Loss loss, IEnumerable<ClientOperation> survivors)
    {
        var (lost, reading) = (loss.Write, loss.Reading);
        if (survivors.FirstOrDefault(write => write.Called > lost.Returned && TenureOf(write) == loss.WrittenIn) is { } survivor)
            throw service.History.Unsafe(
                $"a write was lost, but a later one survived: {lost}; then {survivor}; but {reading}", "hole", lost, reading.Get, survivor);
    }

    // Returns the index of the tenure in which an operation was answered; -1 if it is in none, or has not returned.
    private int TenureOf(ClientOperation operation) =>
        _tenures.FindIndex(tenure => tenure.From <= operation.Returned && operation.Returned <= tenure.To);

    /// <summary>An answered write that is missing from a get's value.</summary>
    /// <remarks><c>WrittenIn</c> is the index of the write's tenure, or -1 if it lies in none. <c>ReadIn</c> is that of the get.</remarks>
    private sealed record Loss(ClientOperation Write, int WrittenIn, Reading Reading, int ReadIn);

    private sealed class Tenure
    {
        /// <summary>The time from which all earlier primaries certainly know that they were replaced; null until that is certain.</summary>
        public TimeSpan? From { get; set; }

        /// <summary>The last time at which the primary certainly had its role.</summary>
        public TimeSpan To { get; set; }

        /// <summary>Any backup that takes over must have all operations that were answered up to this time.</summary>
        public TimeSpan CopiedUntil { get; set; }
    }
}
