using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Repeats some trials in other processes, to detect results that depend on a process's hash seeds, memory or clock.</summary>
/// <param name="pool">The workers.</param>
/// <param name="cancel">Cancels the check.</param>
internal sealed class RepeatCheck(WorkerPool pool, CancellationToken cancel)
{
    private const int Share = 20;
    private const int TracedTries = 3;

    // One explanation for each scenario is enough, because it takes up to six processes.
    private readonly HashSet<string> _explained = new(StringComparer.Ordinal);

    /// <summary>Whether a trial that is due should run again, by its index.</summary>
    public Func<int, bool> IsWanted { get; init; } = _ => true;

    /// <summary>Whether to repeat a trial, which applies to the first of each scenario and every 20th.</summary>
    public static bool IsDue(TrialRequest trial) => trial.Number % Share == 0;

    /// <summary>Returns how many of a scenario's trials are repeated.</summary>
    public static int CountOf(int trials) => (trials + Share - 1) / Share;

    /// <summary>Repeats the trials, and marks those with a different result as nondeterministic.</summary>
    /// <remarks>If the host has to end a repetition, that becomes the trial's failure.</remarks>
    /// <param name="first">The trials with their results.</param>
    /// <param name="finished">Called for each repeated trial.</param>
    /// <param name="known">Finds the result of a repetition in an earlier, interrupted grading.</param>
    public void Run(TrialQueue first, Action<int, TrialResult> finished, Func<TrialRequest, TrialResult?> known)
    {
        int[] due =
        [
            .. Enumerable.Range(0, first.Trials.Count)
                .Where(index => IsDue(first.Trials[index]) && first.Results[index] is { } result && Scoring.IsRepeatable(result))
                .Where(IsWanted),
        ];
        var again = new TrialQueue(
            first.Job,
            [.. due.Select(index => first.Trials[index])],
            (i, result) => finished(due[i], result),
            known,
            i => first.RanIn(due[i]))
        {
            CanGetPoints = (scenario, _) => first.HasPointsAtStake(scenario),
        };
        // Otherwise, scenarios that have passed would fail if the trials of others had used up the time.
        pool.RenewBudget();
        pool.Run(again, cancel);
        for (int i = 0; i < due.Length; i++)
        {
            if (again.Results[i] is not { } second || HostMeter.HasEnded(second)) continue;
            if (first.Results[due[i]] is { } result && !IsSame(result, second))
                first.Results[due[i]] = KilledAtLimit.Is(second) ? second : Differing(result, second, again, i);
        }
    }

    // The reason is not compared: it may contain the text of a student's exception, which is not part of the trace.
    private static bool IsSame(TrialResult a, TrialResult b) =>
        a.Verdict == b.Verdict
        && a.Run.TraceHash == b.Run.TraceHash
        && a.Run.Failure?.Kind == b.Run.Failure?.Kind
        && a.Run.VirtualTime == b.Run.VirtualTime;

    private TrialResult Differing(TrialResult first, TrialResult second, TrialQueue again, int index)
    {
        var trial = again.Trials[index];
        string difference = _explained.Add(trial.Scenario) ? Explain(again.Job, trial, first, second) : WithoutTraces(first, second);
        var failure = new Failure(
            FailureKind.Nondeterministic,
            $"two runs with the same seed, in two processes, differed: {difference}",
            first.Run.VirtualTime,
            $"The first run {Ending(first)}; the second {Ending(second)}.");
        return first with { Verdict = Verdict.Failed, Run = first.Run with { Failure = failure, Inconclusive = null } };
    }

    private static string Ending(TrialResult result) => result.Verdict switch
    {
        Verdict.Passed => "passed",
        Verdict.Inconclusive => $"was inconclusive: {result.Run.Inconclusive}",
        _ => $"failed: {result.Run.Failure?.Reason}",
    };

    // The two runs kept no events, so they are repeated with events. The repetitions may be equal by chance, so there are several tries.
    private string Explain(WorkerJob job, TrialRequest trial, TrialResult first, TrialResult second)
    {
        var traced = trial with { KeepTrace = true };
        for (int i = 0; i < TracedTries; i++)
        {
            var a = pool.RunAlone(job, traced, cancel);
            var b = pool.RunAlone(job, traced, cancel);
            if (FirstDifference(a.Run.Trace, b.Run.Trace) is { } difference) return difference;
        }

        return WithoutTraces(first, second);
    }

    private static string WithoutTraces(TrialResult first, TrialResult second) => first.Verdict == second.Verdict
        ? $"their traces had the hashes {Seeds.Format(first.Run.TraceHash)} and {Seeds.Format(second.Run.TraceHash)}"
        : $"one {Ending(first)}, the other {Ending(second)}";

    private static string? FirstDifference(IReadOnlyList<TraceEvent> a, IReadOnlyList<TraceEvent> b)
    {
        int at = 0;
        while (at < a.Count && at < b.Count && TraceText.Line(a[at]) == TraceText.Line(b[at])) at++;
        if (at == a.Count && at == b.Count) return null;
        return $"event {at} was [{Describe(a, at)}] in one run and [{Describe(b, at)}] in the other";
    }

    private static string Describe(IReadOnlyList<TraceEvent> trace, int at) =>
        at < trace.Count ? string.Join(' ', TraceText.Line(trace[at]).Split(' ', StringSplitOptions.RemoveEmptyEntries)) : "the end";
}
