using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Infers how many trials an earlier grading had planned, because its result file doesn't store <c>--trials</c>.</summary>
/// <remarks>A scenario that has run to its end shows the planned number. But a scenario ends early after three costly trials (see
/// <see cref="ScenarioProgress"/>), and in a student's own grade also when its points are lost. For example, if two scenarios passed 20
/// trials each, and a third failed and has 7, then 20 were planned.</remarks>
internal sealed class PlannedTrials(SavedResult saved)
{
    /// <summary>Whether a scenario had fewer trials than planned only because its points were lost.</summary>
    public static bool HasEndedAsLost(TestResult test, int planned) =>
        test.Verdict == TestVerdict.Failed && test.Trials < planned && !ScenarioProgress.HasEndedAsCostly(test);

    /// <summary>Like <see cref="HasEndedAsLost"/>, but the number of trials that the file states must confirm it.</summary>
    public bool StatesEndAsLost(TestResult test, int planned) => HasEndedAsLost(test, planned) && StatedTrials(test) < planned;

    /// <summary>Returns the value of <c>--trials</c>; null if the grading had the numbers in <c>lab.json</c>.</summary>
    /// <param name="scenarios">The file's scenarios, in its order.</param>
    /// <exception cref="InputException">The file's numbers are neither equal nor those of the lab.</exception>
    public int? Infer(IReadOnlyList<Scenario> scenarios)
    {
        // A plan always has one trial, so it says nothing about the option.
        var candidates = saved.Result.Tests.Zip(scenarios)
            .Where(pair => pair.Second.Plan is null && !ScenarioProgress.HasEndedAsCostly(pair.First))
            .Select(pair => new Counted(pair.First, StatedTrials(pair.First), InLab: pair.Second.Trials))
            .ToList();

        foreach (var complete in GuessesOfComplete(candidates))
        {
            if (complete.TrueForAll(test => test.InFile == test.InLab)) return null;
            int trials = complete[0].InFile;
            bool areAllEqual = complete.TrueForAll(test => test.InFile == trials);
            if (areAllEqual && trials > 0 && candidates.TrueForAll(test => test.InFile <= trials)) return trials;
        }

        throw new InputException($"{saved.Path} can't be repeated: its numbers of trials differ from the lab's");
    }

    // The file doesn't say which scenarios have run to their end. The first guess whose scenarios agree on the numbers is used.
    private static IEnumerable<List<Counted>> GuessesOfComplete(List<Counted> candidates)
    {
        yield return candidates;
        // The file lists only the first failures, so a full list may omit the costly ones.
        yield return candidates.FindAll(test => test.Stored.Failures.Count < TestResult.FailuresMax);
        // In a student's own grade, any scenario that failed may have ended early.
        yield return candidates.FindAll(test => test.Stored.Verdict != TestVerdict.Failed);
    }

    // Reads the member "trials". TestResult.Trials is the sum of the counts, so a forged count would also change the number of trials to
    // repeat.
    private int StatedTrials(TestResult test) => saved.Json.GetProperty("tests").EnumerateArray()
        .First(stated => stated.GetProperty("name").ValueEquals(test.Name)).GetProperty("trials").GetInt32();

    private sealed record Counted(TestResult Stored, int InFile, int InLab);
}
