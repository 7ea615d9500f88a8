using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Checks that a submission is deterministic, by running a sample of its trials a second time.</summary>
/// <remarks>
/// <para>The same seed must give the same run, or nobody could replay a failure or verify a grade. The grader refuses the known sources of
/// nondeterminism, and this check is for what it misses. If the second run of a trial, its <i>repeat</i>, differs, the trial fails.</para>
/// <para>A change must preserve this: a repeat never runs in the worker process of the first run, because some values, such as the hash
/// codes of strings, differ only between processes. And the sample depends only on the trials' numbers, so it is the same in every
/// grade.</para>
/// </remarks>
internal sealed class RepeatCheck(WorkerPool pool, CancellationToken cancel)
{
    private const int TrialsPerRepeat = 20;
    private const int TracedTries = 3;

    // The scenarios for which Explain has run. Once for each scenario is enough, because each RunAlone in it starts a process.
    private readonly HashSet<string> _explainedScenarios = new(StringComparer.Ordinal);

    /// <summary>A filter that can leave a trial of the sample out, by its index in the table.</summary>
    public Func<int, bool> IsWanted { get; init; } = _ => true;

    /// <summary>Whether a trial belongs to the sample, which is the first trial of each scenario and every 20th after it.</summary>
    public static bool IsDue(TrialRequest trial) => trial.Number % TrialsPerRepeat == 0;

    /// <summary>Returns how many of a scenario's trials belong to the sample.</summary>
    public static int CountOf(int trials) => (trials + TrialsPerRepeat - 1) / TrialsPerRepeat;

    /// <summary>Repeats the sample, and replaces the result of each trial that differs with a failure.</summary>
    /// <param name="graded">The trials, with the results of their first runs.</param>
    /// <param name="onFinished">Called with a trial's index and the result of its repeat, from any thread, one call at a time.</param>
    /// <param name="findSaved">Returns the result that an interrupted grade has saved for a repeat, or null.</param>
    public void Run(TrialTable graded, Action<int, TrialResult> onFinished, Func<TrialRequest, TrialResult?> findSaved)
    {
        // IsRepeatable leaves out trials that ended at a limit of time or memory, because a second run may end at another point.
        // The repeat with the index i belongs to the graded trial with the index due[i].
        int[] due =
        [
            .. Enumerable.Range(0, graded.Trials.Count)
                .Where(index => IsDue(graded.Trials[index]) && graded.Results[index] is { } result && Scoring.IsRepeatable(result))
                .Where(IsWanted),
        ];
        var repeats = new TrialTable(graded.Job, [.. due.Select(index => graded.Trials[index])], findSaved)
        {
            // This affects only the order: the repeats that can still cost points run first.
            CanGetPoints = (scenario, _) => graded.HasPointsAtStake(scenario),
        };
        // graded.Workers has the process of each first run, which the repeat must avoid.
        var queue = new TrialQueue(repeats, excludedWorkerOf: i => graded.Workers[due[i]])
        {
            OnFinished = (i, result) => onFinished(due[i], result),
        };
        // All trials share a budget of time, which the first runs may have used up. Without a new budget, the repeats would fail even for
        // scenarios that have passed.
        pool.RenewBudget();
        pool.Run(queue, cancel);
        for (int i = 0; i < due.Length; i++)
        {
            // A stress test stops itself when it nears its limit of time or memory (HasEndedEarly). Where it stops depends on the machine,
            // so such a repeat can't be compared.
            if (repeats.Results[i] is not { } second || HostMeter.HasEndedEarly(second)) continue;
            // An aborted repeat, whose process was killed or died, is reported as that failure, and not as nondeterminism.
            if (graded.Results[due[i]] is { } first && !IsSame(first, second))
                graded.Results[due[i]] = AbortedTrials.IsAborted(second)
                    ? second
                    : AsMismatch(repeats.Job, repeats.Trials[i], first, second);
        }
    }

    // The failure's message is not compared: it may contain the text of a student's exception, which is not part of the trace.
    private static bool IsSame(TrialResult a, TrialResult b) =>
        a.Verdict == b.Verdict
        && a.Run.TraceHash == b.Run.TraceHash
        && a.Run.Failure?.Kind == b.Run.Failure?.Kind
        && a.Run.VirtualTime == b.Run.VirtualTime;

    // Turns the first run's result into a failure that says how the two runs differed.
    private TrialResult AsMismatch(WorkerJob job, TrialRequest trial, TrialResult first, TrialResult second)
    {
        bool isFirstOfScenario = _explainedScenarios.Add(trial.Scenario);
        string difference = isFirstOfScenario ? Explain(job, trial, first, second) : ExplainWithoutTraces(first, second);
        var failure = new Failure(
            FailureKind.Nondeterministic,
            $"two runs with the same seed, in two processes, differed: {difference}",
            first.Run.VirtualTime,
            $"The first run {OutcomeText(first)}; the second {OutcomeText(second)}.");
        return first with { Verdict = Verdict.Failed, Run = first.Run with { Failure = failure, Inconclusive = null } };
    }

    private static string OutcomeText(TrialResult result) => result.Verdict switch
    {
        Verdict.Passed => "passed",
        Verdict.Inconclusive => $"was inconclusive: {result.Run.Inconclusive}",
        _ => $"failed: {result.Run.Failure?.Reason}",
    };

    // A grade's runs keep only a hash of their events. To find the first event that differs, two more runs are traced: they record all
    // events. These two may be equal by chance, so there are several tries.
    private string Explain(WorkerJob job, TrialRequest trial, TrialResult first, TrialResult second)
    {
        var traced = trial with { KeepTrace = true };
        for (int i = 0; i < TracedTries; i++)
        {
            var a = pool.RunAlone(job, traced, cancel);
            var b = pool.RunAlone(job, traced, cancel);
            if (FirstDifference(a.Run.Trace, b.Run.Trace) is { } difference) return difference;
        }

        return ExplainWithoutTraces(first, second);
    }

    private static string ExplainWithoutTraces(TrialResult first, TrialResult second) => first.Verdict == second.Verdict
        ? $"their traces had the hashes {Seeds.Format(first.Run.TraceHash)} and {Seeds.Format(second.Run.TraceHash)}"
        : $"one {OutcomeText(first)}, the other {OutcomeText(second)}";

    private static string? FirstDifference(IReadOnlyList<TraceEvent> a, IReadOnlyList<TraceEvent> b)
    {
        int at = 0;
        while (at < a.Count && at < b.Count && TraceText.Line(a[at]) == TraceText.Line(b[at])) at++;
        if (at == a.Count && at == b.Count) return null;
        return $"event {at} was [{DescribeEvent(a, at)}] in one run and [{DescribeEvent(b, at)}] in the other";
    }

    // Returns the event as a line of the trace, without the padding between its columns.
    private static string DescribeEvent(IReadOnlyList<TraceEvent> trace, int at) =>
        at < trace.Count ? string.Join(' ', TraceText.Line(trace[at]).Split(' ', StringSplitOptions.RemoveEmptyEntries)) : "the end";
}
