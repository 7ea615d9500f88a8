using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Fails a large trial in which the solution keeps working after the faults, but gives no answer.</summary>
/// <remarks>The waits of a large trial get minutes of virtual time. A loop that polls would reach the cap on work before that.</remarks>
internal sealed class AnswerWatch(SearchParts search)
{
    private const long WorkMax = 2_000_000;
    private const long StepsMax = 2_000_000_000;

    // Counting the pending operations costs more than an event.
    private const long WorkBetweenChecks = 100;

    // A right solution that saves long values again and again needs many bytes for one answer, but not this much time.
    private static readonly TimeSpan TimeBeforeBytesCount = TimeSpan.FromSeconds(30);

    private readonly Kernel _kernel = search.World.Kernel;
    private long _nextCheck;
    private long _answers;
    private long _stepsBeforeWait;
    private long _eventsBeforeWait;
    private TimeSpan _startOfWait;
    private int _pending;

    /// <summary>The trial's work up to the last answer. It stands still during a wait, so that the cap can't end an endless one.</summary>
    public long WorkBeforeWait { get; private set; }

    /// <summary>Ends the run if too much work was done since the last answer.</summary>
    /// <param name="work">The trial's work so far.</param>
    public void Check(long work)
    {
        if (work < _nextCheck)
            return;
        _nextCheck = work + WorkBetweenChecks;
        int pending = search.Pending();
        bool isWaiting = pending > 0 || _kernel.WaitingFor is not null || search.Cluster.OpenWait is not null;
        bool isAnswered = pending < _pending || _kernel.Answers != _answers;
        _pending = pending;
        _answers = _kernel.Answers;
        if (!search.Run.HasEnded || !isWaiting || isAnswered)
        {
            WorkBeforeWait = work;
            _eventsBeforeWait = _kernel.Events;
            _startOfWait = search.World.Now;
            _stepsBeforeWait = _kernel.Limits.Steps;
            return;
        }

        bool doBytesCount = search.World.Now - _startOfWait > TimeBeforeBytesCount;
        long unanswered = doBytesCount ? work - WorkBeforeWait : _kernel.Events - _eventsBeforeWait;
        search.World.NoteMargin("work without an answer in a large trial", unanswered, WorkMax);
        if (unanswered > WorkMax)
            Fail($"the nodes did the work of {WorkMax:N0} events");
        else if (_kernel.Limits.SampledSteps - _stepsBeforeWait > StepsMax)
            Fail($"your code made {StepsMax:N0} calls and loop iterations");
    }

    private void Fail(string work)
    {
        var wait = search.Cluster.OpenWait;
        string awaited = wait?.What ?? _kernel.WaitingFor ?? "the end of an operation";
        string text = $"{work} while the scenario was waiting for {awaited}; look for a loop that polls or resends forever";
        // The limit is for a network that works.
        if (search.Run.HasBadLinks)
        {
            _kernel.Judge.Stop(new RunEnd.Undecided($"over bad links, {text}", IsAtLimit: true));
            return;
        }

        var timeout = wait?.TimedOut?.Invoke() as FailureException;
        var violation = timeout?.Violation ?? new Violation("");
        search.World.NoteTimeout(awaited);
        _kernel.Judge.Fail(FailureKind.Liveness, violation with { Text = $"no answer after the faults: {text}" });
    }
}
