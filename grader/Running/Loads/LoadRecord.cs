using System.Diagnostics;
using Labs.Checking;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>Records the clients' operations during a load, and how long each fault stopped the service.</summary>
/// <remarks>Recording starts with <see cref="Begin"/>. Operations arrive on another thread than faults and changes, so there is a lock.
/// <see cref="Faults"/> and <see cref="Changes"/> are not copies, so they must not be read while others are being added.</remarks>
/// <param name="recovered">Called for each fault as soon as its <see cref="InjectedFault.Outage"/> is known.</param>
internal sealed class LoadRecord(Stream file, ServiceModel model, Action<InjectedFault> recovered) : IDisposable
{
    // A tick of the stopwatch is 1 ns on Linux and macOS, and usually 100 ns on Windows.
    private static readonly long NanosecondsPerTick = 1_000_000_000 / Stopwatch.Frequency;

    private readonly Lock _lock = new();
    private readonly HistoryWriter _writer = new(file, model);
    private readonly List<float> _latenciesInMs = [];
    private readonly OutageMeter _outages = new();

    // The stopwatch's timestamp at Begin; 0 before. The times of the operations that arrive are such timestamps, too.
    private long _start;
    private bool _isClosed;

    /// <summary>The time since the load began; zero before.</summary>
    public TimeSpan Elapsed => _start == 0 ? TimeSpan.Zero : Stopwatch.GetElapsedTime(_start);

    public int Returned
    {
        get
        {
            lock (_lock) return _latenciesInMs.Count;
        }
    }

    /// <summary>The reason why the history can't be written, such as a full disk; null if there is no problem.</summary>
    public string? Problem { get; private set; }

    public int Unanswered { get; private set; }

    /// <summary>Whether the service has answered since the last fault.</summary>
    public bool IsAnswered
    {
        get
        {
            lock (_lock) return _outages.AreFaultsMeasured;
        }
    }

    public IReadOnlyList<InjectedFault> Faults => _outages.Faults;

    /// <summary>The changes of the members and of the leader, in order.</summary>
    public IReadOnlyList<MemberChange> Changes => _outages.Changes;

    /// <summary>Called for each change as soon as its <see cref="MemberChange.Outage"/> is known.</summary>
    public Action<MemberChange>? Changed { get; init; }

    /// <summary>The longest time in which no operation returned.</summary>
    public TimeSpan LongestOutage => _outages.LongestGap;

    public void Begin() => _start = Stopwatch.GetTimestamp();

    /// <summary>Adds an operation to the history that has returned before the load, and doesn't count for its figures.</summary>
    /// <remarks>It takes no lock, so it must be called before <see cref="Begin"/>.</remarks>
    public void AddBeforeStart(Operation operation) => Try(() => _writer.Write(operation with { Call = 0, Return = 0 }));

    public void AddFault(InjectedFault fault)
    {
        lock (_lock) _outages.AddFault(fault);
    }

    /// <summary>Records a change that is about to begin.</summary>
    public void AddChange(MemberChange change)
    {
        lock (_lock) _outages.AddChange(change);
    }

    /// <summary>Records that the command of a change has ended.</summary>
    public void End(MemberChange change, bool isDone)
    {
        lock (_lock) (change.Until, change.IsDone) = (Elapsed, isDone);
    }

    /// <summary>Records operations in the order of their returns.</summary>
    public void AddOperations(IReadOnlyList<Operation> operations)
    {
        lock (_lock)
        {
            // After a problem, the writer can't be used.
            if (_isClosed || _start == 0 || Problem is not null) return;
            Try(() =>
            {
                foreach (var operation in operations) WriteAndMeasure(operation);
            });
        }
    }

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
            _isClosed = true;
            Try(_writer.Dispose);
        }
    }

    private void Try(Action write)
    {
        try
        {
            write();
        }
        catch (IOException error)
        {
            Problem ??= $"the history can't be written: {error.Message}";
        }
    }

    private void WriteAndMeasure(Operation operation)
    {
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
        _outages.MeasureFaults(calledAt, returnedAt, recovered);
        _outages.MeasureGap(calledAt, returnedAt, Changed);
    }
}

/// <summary>A fault that was injected during a load.</summary>
/// <param name="HitLeader">Whether one of them was the leader.</param>
/// <param name="At">The time since the start of the load.</param>
internal sealed record InjectedFault(FaultKind Kind, IReadOnlyList<int> Servers, bool HitLeader, TimeSpan At)
{
    /// <summary>Whether the fault was aimed at all servers. Those that were down already are not among <see cref="Servers"/>.</summary>
    public bool HitAll { get; init; }

    /// <summary>The time until the first return of an operation that began after the fault; null if there is none.</summary>
    public TimeSpan? Outage { get; set; }
}
