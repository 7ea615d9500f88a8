using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Combines the trials of a scenario into its points, verdict and totals.</summary>
/// <remarks>
/// <para>A scenario gets all its points or none. <see cref="VerdictRule"/> decides that from the counts of its trials, and only it knows
/// which failures are tolerated. This class adds what a result file stores: the first failures with the commands that replay them, any
/// <i>advice</i> (findings that cost no points), and totals such as the number of messages.</para>
/// <para>A change must preserve this: the same trials give the same result on every machine, because <c>grade --verify</c> compares
/// results. So figures that depend on the machine are left out (<see cref="IsRepeatable"/>), and paths are made relative to the
/// repository.</para>
/// </remarks>
internal static class Scoring
{
    /// <summary>Calculates the result of a scenario.</summary>
    /// <param name="trials">The trials that count, each with its number, in ascending order.</param>
    /// <param name="replay">Writes the command that replays a failed trial.</param>
    public static TestResult Combine(Scenario scenario, IReadOnlyList<(int Trial, TrialResult Result)> trials, SuggestedCommands replay)
    {
        var tally = TrialTally.Of(trials.Select(trial => trial.Result));
        var verdict = VerdictRule.OfGrade(scenario).Judge(tally);
        TrialResult[] repeatable = [.. trials.Select(trial => trial.Result).Where(IsRepeatable)];
        // A probe is an optional method through which a student's server shows its state. If a probe shows a wrong state in a passed trial,
        // that is only advice.
        var wrongState = trials.Select(trial => Advice.FindWrongState(trial.Result)).OfType<Violation>().FirstOrDefault();
        return new TestResult
        {
            Name = scenario.Name,
            Part = scenario.Part,
            IsHidden = scenario.IsHidden,
            Points = scenario.Points,
            Score = verdict == Verdict.Passed ? scenario.Points : 0,
            Verdict = ForReports(verdict),
            Passed = (int)tally.Passed,
            Failed = (int)tally.Failed,
            Inconclusive = (int)tally.NotChecked,
            // Only a few trials are listed, so the most useful come first: the failed trials, then the inconclusive ones, and last those
            // that are inconclusive only because they reached a limit.
            Failures =
            [
                .. trials.Where(trial => trial.Result.Verdict != Verdict.Passed)
                    .OrderBy(trial => trial.Result.Verdict != Verdict.Failed)
                    .ThenBy(trial => trial.Result.UncheckedCause == UncheckedCause.Limit)
                    .Take(TestResult.FailuresMax)
                    .Select(trial => Describe(scenario.Name, trial.Trial, trial.Result, replay)),
            ],
            // Advice and AdvisedState hold the same finding: as one line for the file, and with its text and link separate for reports.
            Advice = wrongState is null ? null : PlainText.Line($"{wrongState}"),
            AdvisedState = wrongState is null ? null : FindingOf(wrongState),
            // This is the first violation of a lab's rule that is marked as costing no points.
            AdvisedRule = trials.Select(AdvisedRuleIn).OfType<CheckFinding>().FirstOrDefault(),
            VirtualTime = TimeSpan.FromTicks(repeatable.Sum(result => result.Run.VirtualTime.Ticks)),
            Rpcs = repeatable.Sum(result => result.Run.Calls),
            Events = repeatable.Sum(result => result.Run.Events),
            // Older releases repaired a stress test's faulty links later, so --verify must know whether any trial had such a repair.
            HasRepairedLinksEarly = trials.Any(trial => trial.Result.Run.Search?.HasRepairedLinksEarly == true),
        };
    }

    /// <summary>Whether another run of the trial would give the same trace hash, virtual time and counts.</summary>
    /// <remarks>It would not if the trial's process was killed or died, if the trial stopped itself near a limit of processor time or
    /// memory, or if the submission is nondeterministic.</remarks>
    public static bool IsRepeatable(TrialResult result) =>
        !AbortedTrials.IsAborted(result) && !HostMeter.HasEndedEarly(result) && result.Run.Failure?.Kind != FailureKind.Nondeterministic;

    private static CheckFinding? AdvisedRuleIn((int Trial, TrialResult Result) trial) =>
        Advice.FindBrokenRule(trial.Result) is { } broken ? FindingOf(broken) with { Trial = trial.Trial } : null;

    private static CheckFinding FindingOf(Violation found) => new() { Text = Sanitize(found.Text), See = found.See, Rule = found.Rule };

    private static TestVerdict ForReports(Verdict verdict) => verdict switch
    {
        Verdict.Passed => TestVerdict.Passed,
        Verdict.Failed => TestVerdict.Failed,
        _ => TestVerdict.Inconclusive,
    };

    private static TrialFailure Describe(string scenario, int trial, TrialResult result, SuggestedCommands replay)
    {
        var failure = result.Run.Failure;
        // The reason has pieces: what was seen (Text), a link into the lab's README (See), the id of the broken rule, and a wrong state
        // that a probe showed earlier (Cause). ToString joins the cause, the text and their links into one line.
        var reason = ReasonPhrasing.Reword(result);
        return new TrialFailure
        {
            Trial = trial,
            Seed = result.Seed,
            Kind = failure is null ? "inconclusive" : FailureReport.KindName(failure.Kind),
            Reason = Sanitize(reason.ToString()),
            Text = Sanitize(reason.Text),
            See = reason.See,
            Rule = reason.Rule,
            Cause = reason.Cause is { } cause ? FindingOf(cause) : null,
            Place = failure?.Place is { } place
                ? new FailurePlace { File = Sanitize(place.File), Line = place.Line, Method = Sanitize(place.Method) }
                : null,
            Topic = $"{reason.Topic}",
            // This is a virtual time, which is unknown if the trial's process was killed or died.
            At = AbortedTrials.IsAborted(result) ? null : failure?.At ?? result.Run.VirtualTime,
            Details = SourcePaths.InRepository(PlainText.Lines(failure?.Details ?? "")),
            IsUnwritten = reason.IsUnwritten(),
            MissingLab = reason.MissingLab,
            TraceHash = IsRepeatable(result) ? result.Run.TraceHash : null,
            Replay = replay.ReplayTrial(scenario, result.Seed),
        };
    }

    // A submission controls these texts, so they may contain line breaks and control characters. Make each one plain line, with paths that
    // are the same on every machine.
    private static string Sanitize(string text) => SourcePaths.InRepository(PlainText.Line(text));
}
