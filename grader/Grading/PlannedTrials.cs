using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Infers the <c>--trials</c> option of a stored grade, which <c>--verify</c> needs but the result file doesn't record.</summary>
/// <remarks>
/// <para>A scenario that ran to its end shows the planned number of trials. For example, if two scenarios passed 20 trials each, and a
/// third failed and has 7, then 20 were planned.</para>
/// <para>The difficulty is that the file doesn't mark the scenarios that ended early. In any grade, a scenario ends after three
/// <i>costly</i> trials, which are those that looped endlessly, or whose process was killed or died. In a student's own grade, a scenario
/// may also end because it is <i>lost</i>: it can't get its points anymore.</para>
/// </remarks>
internal sealed class PlannedTrials(SavedResult saved)
{
    /// <summary>Whether a scenario had fewer trials than planned only because its points were lost.</summary>
    public static bool HasEndedAsLost(TestResult test, int planned) =>
        test.Verdict == TestVerdict.Failed && test.Trials < planned && !ScenarioProgress.HasEndedAsCostly(test);

    /// <summary>Like <see cref="HasEndedAsLost"/>, for an untrusted file, whose <c>trials</c> member must also be below the planned
    /// number.</summary>
    public bool StatesEndAsLost(TestResult test, int planned) => HasEndedAsLost(test, planned) && StatedTrials(test) < planned;

    /// <summary>Returns the value of <c>--trials</c>; null if each scenario had its default number from <c>lab.json</c>.</summary>
    /// <param name="scenarios">The file's scenarios, in its order.</param>
    /// <exception cref="InputException">Neither the defaults nor any single value explain the file's numbers of trials.</exception>
    public int? Infer(IReadOnlyList<Scenario> scenarios)
    {
        // Two kinds of scenario say nothing about the option: those that replay a saved plan, which always have one trial, and those that
        // are known to have ended early, because the file lists enough costly failures.
        var candidates = saved.Result.Tests.Zip(scenarios)
            .Where(pair => pair.Second.Plan is null && !ScenarioProgress.HasEndedAsCostly(pair.First))
            .Select(pair => new TrialCounts(pair.First, InFile: StatedTrials(pair.First), InLab: pair.Second.Trials))
            .ToList();

        foreach (var complete in GuessesOfComplete(candidates))
        {
            // This is also true for an empty guess. So if no scenario is known to be complete, the defaults are assumed.
            if (complete.TrueForAll(test => test.InFile == test.InLab)) return null;
            int trials = complete[0].InFile;
            bool areAllEqual = complete.TrueForAll(test => test.InFile == trials);
            // A scenario outside the guess may have had fewer trials than planned, but never more.
            if (areAllEqual && trials > 0 && candidates.TrueForAll(test => test.InFile <= trials)) return trials;
        }

        throw new InputException($"{saved.Path} can't be repeated: its numbers of trials differ from the lab's");
    }

    // Yields guesses of which scenarios ran to their end, the most optimistic first. Infer takes the first guess whose numbers agree.
    private static IEnumerable<List<TrialCounts>> GuessesOfComplete(List<TrialCounts> candidates)
    {
        yield return candidates;
        // The file lists only a scenario's first failures. If that list is full, costly trials that are not in it may have ended the
        // scenario.
        yield return candidates.FindAll(test => test.Stored.Failures.Count < TestResult.FailuresMax);
        // In a student's own grade, any scenario that failed may have ended early.
        yield return candidates.FindAll(test => test.Stored.Verdict != TestVerdict.Failed);
    }

    // Reads the member "trials" from the raw JSON. TestResult.Trials won't do: it is the sum of the passed, failed and inconclusive trials,
    // so forging one of those counts would also change the number of trials to repeat.
    private int StatedTrials(TestResult test) => saved.Json.GetProperty("tests").EnumerateArray()
        .First(stated => stated.GetProperty("name").ValueEquals(test.Name)).GetProperty("trials").GetInt32();

    // A scenario's stored result, with its number of trials in the result file and its default number in lab.json.
    private sealed record TrialCounts(TestResult Stored, int InFile, int InLab);
}
