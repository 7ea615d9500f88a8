namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Checks that a primary which answers before its backup has the operation (part C) loses only its latest writes in a
/// failover.</summary>
/// <remarks>
/// <para>As long as the primary stays the same, the history must be linearizable.</para>
/// <para>A replaced primary may rightly return stale values until it hears of its successor. So most checks use only answers given during a
/// <see cref="Tenure"/>: a period in which no other server can have believed that it is the primary. The tests can't see what servers
/// believe, so they estimate tenures by polling the view service, which names the primary and the backup. For example:</para>
/// <list type="number">
/// <item>Primary A answers appends of "x" at 3.0 s, "y" at 4.5 s and "z" at 4.8 s, all to one key. It crashes at 5.0 s.</item>
/// <item>The backup may lag by 1 s, so it must have everything up to about 4.0 s. That is the tenure's <c>CopiedUntil</c>.</item>
/// <item>The last poll that shows A is sent at 5.4 s. That is the tenure's <c>To</c>.</item>
/// <item>A poll shows primary B at 5.5 s. After 0.5 s without a fault or a new view, B's tenure begins: its <c>From</c> is 6.0 s.</item>
/// <item>A get may now return "x", "xy" or "xyz". It must not return "", because "x" was due at the backup, nor "xz", because only the
/// latest writes may be lost. Once a get has returned "x", "y" must never come back.</item>
/// </list>
/// <para>The estimates must err on the lenient side: <c>From</c> too late, <c>To</c> and <c>CopiedUntil</c> too early.</para>
/// </remarks>
internal sealed class AsynchronousWatch(Service service)
{
    // Oldest first. The first primary has no predecessor, so its tenure begins at once.
    private readonly List<Tenure> _tenures = [new() { From = TimeSpan.Zero }];

    private View _view = View.None;
    private TimeSpan _viewSince;

    // The time at which the last fault of the servers or the view service ended; null during such a fault. A crash restarts this time, but
    // a server that stays down doesn't count as a fault. The negative start means that a new run needs no time to recover.
    private TimeSpan? _calmSince = -Rules.Settled.Limit;

    /// <summary>The check that clients don't wait for the backup.</summary>
    public AnswerWatch Answers { get; } = new(service);

    /// <summary>Whether the first primary has not been replaced, as far as the polls show.</summary>
    public bool HasFirstPrimary => _tenures.Count == 1;

    /// <summary>The time that the primary gets, after the end of all faults, to send everything that its backup lacks.</summary>
    /// <remarks>It is the README's 15 s for recovery and 1 s for the lag. A stress test may leave a larger backlog, and gets more:
    /// <c>Grace</c>, otherwise zero, grows by 400 ms for each operation that the stress test adds. A sixteenth of that allows 25 ms for
    /// sending each one, the same rate as the scripted test that gives 15 s for 600 appends.</remarks>
    public TimeSpan CatchUp => Rules.Settled.Limit + Durations.Lag + (service.Cluster.Grace / 16);

    /// <summary>Records that a fault has begun or ended.</summary>
    /// <param name="isAnyLeft">Whether any fault is in force now.</param>
    public void RecordFaultChange(bool isAnyLeft) => _calmSince = isAnyLeft ? null : service.Cluster.World.Now;

    /// <summary>Updates the tenures with the result of a poll, and checks that no client has waited too long for the primary.</summary>
    /// <param name="view">The view that the poll returned.</param>
    /// <param name="asked">The time at which the poll was sent. The view can't have been replaced before then.</param>
    public void RecordAndCheckView(View view, TimeSpan asked)
    {
        // A new primary gets a new tenure. So does the same primary after a jump of three or more views: between two polls, it may have
        // been replaced, become the backup, and been promoted again.
        if (view.Number > _view.Number + 2 || (view.Primary != _view.Primary && _view.Number > 0))
            _tenures.Add(new Tenure());
        var tenure = _tenures[^1];
        // A new view moves CopiedUntil up to the last poll of the old view, so this must read To before the next statement updates it. The
        // view's backup gets a copy of the data, which includes all writes up to that poll. The copy may still be under way, but a backup
        // must not answer without it. A view without a backup has no server that could take over. In a new tenure, To is still zero, which
        // demands nothing.
        if (view != _view)
            (_view, _viewSince, tenure.CopiedUntil) = (view, service.Cluster.World.Now, tenure.To);
        tenure.To = asked;
        // Begin the tenure once every server has had time to ping and learn the view. Pace.Death is five ping intervals. During a fault,
        // _calmSince is null, which makes this condition and the next one false.
        if (asked - _calmSince >= Pace.Death && asked - _viewSince >= Pace.Death)
            tenure.From ??= asked;
        // Once the backup has had time to catch up, it may trail the primary only by the allowed lag.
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
        // because it may follow a failover that no poll has shown yet. Pending operations pass, because their Returned is null.
        var operations = service.History.Operations;
        if (HasFirstPrimary && operations.All(operation => !(operation.Returned > _tenures[0].To)))
        {
            service.CheckHistory();
            return;
        }

        // Otherwise, judge the gets that lie in a tenure. AnalyzeGets splits each value into the writes that built it. In the example
        // above, "xz" has Kept = [x, z] and Lost = [y]. It fails the run itself at a value that no order of the writes can produce.
        List<(Reading Reading, int ReadIn)> readings = [.. Reading.AnalyzeGets(service.History)
            .Select(reading => (Reading: reading, ReadIn: TenureOf(reading.Get)))
            .Where(entry => entry.ReadIn >= 0)];
        List<Loss> losses = [.. readings.SelectMany(entry => entry.Reading.Lost.Select(
            write => new Loss(write, TenureOf(write), entry.Reading, entry.ReadIn)))];
        // For each write, the gets that show it, which reveal a lost write that has come back.
        var readingsByWrite = readings.SelectMany(entry => entry.Reading.Kept, (entry, write) => (entry.Reading, Write: write))
            .ToLookup(entry => entry.Write, entry => entry.Reading);
        foreach (var loss in losses)
            CheckLoss(loss, readingsByWrite[loss.Write]);

        // A failover may lose only a suffix of the writes. For each pair of tenures, it is enough to check the earliest lost write, because
        // any write that follows another lost write also follows the earliest.
        foreach (var sameTenures in losses.Where(loss => loss.WrittenIn >= 0).GroupBy(loss => (loss.WrittenIn, loss.ReadIn)))
        {
            var first = sameTenures.MinBy(loss => loss.Write.Returned)!;
            CheckLaterWrites(first, readings.Where(entry => entry.ReadIn >= first.ReadIn).SelectMany(entry => entry.Reading.Kept));
        }
    }

    // A write may be missing only after a change of primary, only if it wasn't yet due at the backup, and only if no later get shows it.
    // History.Unsafe fails the run. With "lost", it cites Rules.SamePrimary. With "hole", it cites Rules.OnlyLatestLost, which covers every
    // wrong loss in a failover. The remaining arguments are the operations to highlight.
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

    // Returns the index of the tenure in which an operation was answered, or -1. A comparison with null is false, so a pending operation
    // matches no tenure, and a tenure that has not begun matches no operation.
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
