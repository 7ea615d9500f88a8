using System.Diagnostics;
using Labs.Checking;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>Records a load test of real servers: writes the clients' operations to a history file, which is checked afterwards, and
/// measures latencies and the outages that faults and membership changes cause.</summary>
/// <remarks>
/// <para>An <i>outage</i> is a time in which the clients get no service. <see cref="OutageMeter"/> computes the outages from the
/// operations' times, and stores each in its <see cref="InjectedFault"/> or <see cref="MemberChange"/>.</para>
/// <para>Recording starts with <see cref="Begin"/>. Operations arrive with raw <see cref="Stopwatch"/> timestamps, and are written with
/// nanoseconds since the start. A write error is not thrown, but stored in <see cref="WriteError"/>, which the caller must check.</para>
/// <para>Operations arrive on a different thread than faults and changes, hence the lock. <see cref="Faults"/> and <see cref="Changes"/>
/// are live lists, so they must not be read while entries are being added.</para>
/// </remarks>
/// <param name="file">The history file, which <see cref="Dispose"/> closes.</param>
/// <param name="model">The specification against which the history will be checked. It determines which fields are written.</param>
/// <param name="recovered">Called for each fault as soon as its <see cref="InjectedFault.Outage"/> is known. The lock is held during the
/// call.</param>
internal sealed class LoadRecord(Stream file, ServiceModel model, Action<InjectedFault> recovered) : IDisposable
{
    // A tick of the stopwatch is 1 ns on Linux and macOS, and usually 100 ns on Windows.
    private static readonly long NanosecondsPerTick = 1_000_000_000 / Stopwatch.Frequency;

    private readonly Lock _lock = new();
    private readonly HistoryWriter _writer = new(file, model);
    private readonly List<float> _latenciesInMs = [];
    private readonly OutageMeter _outages = new();

    // The stopwatch timestamp at Begin, or 0 before Begin.
    private long _start;
    private bool _isDisposed;

    /// <summary>The time since the load began; zero before.</summary>
    public TimeSpan Elapsed => _start == 0 ? TimeSpan.Zero : Stopwatch.GetElapsedTime(_start);

    /// <summary>The number of operations that have returned since the load began.</summary>
    public int Returned
    {
        get
        {
            lock (_lock) return _latenciesInMs.Count;
        }
    }

    /// <summary>The reason why the history can't be written, such as a full disk; null if there is no problem.</summary>
    public string? WriteError { get; private set; }

    /// <summary>The number of operations that the clients were still waiting for when they stopped.</summary>
    public int Unanswered { get; private set; }

    /// <summary>Whether the service has recovered from the latest fault: an operation that began after that fault has returned.</summary>
    /// <remarks>It is also true before the first fault.</remarks>
    public bool IsAnswered
    {
        get
        {
            lock (_lock) return _outages.AreFaultsMeasured;
        }
    }

    public IReadOnlyList<InjectedFault> Faults => _outages.Faults;

    /// <summary>The membership changes and leadership transfers, in order.</summary>
    public IReadOnlyList<MemberChange> Changes => _outages.Changes;

    /// <summary>Called, under the lock, for each change as soon as its <see cref="MemberChange.Outage"/> is known.</summary>
    public Action<MemberChange>? Changed { get; init; }

    /// <summary>The longest time in which no operation returned.</summary>
    public TimeSpan LongestOutage => _outages.LongestGap;

    public void Begin() => _start = Stopwatch.GetTimestamp();

    /// <summary>Writes an operation that returned before the load into the history, at time 0, without counting it in the
    /// statistics.</summary>
    /// <remarks>The check needs such an operation if it may have changed the service's state. This method takes no lock, so it must be
    /// called before <see cref="Begin"/>.</remarks>
    public void AddBeforeStart(Operation operation) => TryWrite(() => _writer.Write(operation with { Call = 0, Return = 0 }));

    public void AddFault(InjectedFault fault)
    {
        lock (_lock) _outages.AddFault(fault);
    }

    /// <summary>Records a change that is about to begin.</summary>
    public void AddChange(MemberChange change)
    {
        lock (_lock) _outages.AddChange(change);
    }

    /// <summary>Records that the request for a change has ended, which lets a later operation end the change's outage.</summary>
    /// <param name="isDone">Whether the service confirmed the change.</param>
    public void End(MemberChange change, bool isDone)
    {
        lock (_lock) (change.Until, change.IsDone) = (Elapsed, isDone);
    }

    /// <summary>Records operations, unless the load has not begun or the record is disposed.</summary>
    /// <remarks>Operations must arrive in the order of their returns, because outages are measured between consecutive returns.</remarks>
    public void AddOperations(IReadOnlyList<Operation> operations)
    {
        lock (_lock)
        {
            // After a write error, the writer can't be used again.
            if (_isDisposed || _start == 0 || WriteError is not null) return;
            TryWrite(() =>
            {
                foreach (var operation in operations) WriteAndMeasure(operation);
            });
        }
    }

    /// <summary>Returns a percentile of the latencies, or zero if no operation has returned.</summary>
    public TimeSpan Percentile(int percent)
    {
        lock (_lock)
        {
            if (_latenciesInMs.Count == 0) return TimeSpan.Zero;
            _latenciesInMs.Sort();
            int index = (int)Math.Min(_latenciesInMs.Count - 1, (long)_latenciesInMs.Count * percent / 100);
            return TimeSpan.FromMilliseconds(_latenciesInMs[index]);
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            TryWrite(_writer.Dispose);
        }
    }

    private void TryWrite(Action write)
    {
        try
        {
            write();
        }
        catch (IOException error)
        {
            WriteError ??= $"the history can't be written: {error.Message}";
        }
    }

    private void WriteAndMeasure(Operation operation)
    {
        // Return is null for an unanswered operation, and stays null. The history needs such an operation, as it may have taken effect.
        _writer.Write(operation with
        {
            Call = (operation.Call - _start) * NanosecondsPerTick,
            Return = (operation.Return - _start) * NanosecondsPerTick,
        });
        if (operation.Return is not { } returned)
        {
            Unanswered++;
            return;
        }

        _latenciesInMs.Add((float)Stopwatch.GetElapsedTime(operation.Call, returned).TotalMilliseconds);
        var (calledAt, returnedAt) = (Stopwatch.GetElapsedTime(_start, operation.Call), Stopwatch.GetElapsedTime(_start, returned));
        // Both calls finish the outages that this return ends, and invoke their callback for each. MeasureGap also updates LongestOutage.
        _outages.MeasureFaults(calledAt, returnedAt, recovered);
        _outages.MeasureGap(calledAt, returnedAt, Changed);
    }
}

/// <summary>A fault that was injected during a load.</summary>
/// <param name="HitLeader">Whether one of the affected servers was the leader.</param>
/// <param name="At">The time since the start of the load.</param>
internal sealed record InjectedFault(FaultKind Kind, IReadOnlyList<int> Servers, bool HitLeader, TimeSpan At)
{
    /// <summary>Whether the fault was aimed at all servers. Those that were down already are not among <see cref="Servers"/>.</summary>
    public bool HitAll { get; init; }

    /// <summary>The time from the fault to the first return of an operation that began after it; null until that happens.</summary>
    public TimeSpan? Outage { get; set; }
}
