using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Finds out who is to blame if the saved form of a shrunk run gives another run.</summary>
/// <remarks>The two runs had different input: the second had only the deviations that happened in the first. So the submission is to blame
/// only if one of them differs from its own repetition.</remarks>
internal static class Divergence
{
    private const int Repetitions = 3;

    /// <summary>Whether two runs with the same input differ.</summary>
    /// <param name="found">The shrunk run.</param>
    /// <param name="saved">The run of its saved form.</param>
    /// <param name="run">Runs an attempt in a new process.</param>
    /// <exception cref="GraderException">The runs differ, although each of them can be repeated.</exception>
    public static bool IsOfSubmission(Finding found, TrialResult saved, Func<Attempt, TrialResult> run)
    {
        if (KilledOrDied.Is(saved) || saved.Run.TraceHash == found.Result.Run.TraceHash) return false;
        if (Enumerable.Range(0, Repetitions).Any(_ => Differs(found.Attempt, saved) || Differs(found.Tried, found.Result))) return true;
        string why = saved.Run.Search is { WrongStep: > 0 and int step }
            ? $"step {step} of its plan can't be read back"
            : "replaying its faults gives a different run";
        throw new GraderException(
            $"this run can't be shrunk, because {why}. That is a bug in Labs or in the lab's tests, not in your code; please tell your "
            + $"instructor. The failure itself is real, and 'replay' with the same seed shows it: {PlainText.Line(found.Failure.Reason)}");

        bool Differs(Attempt attempt, TrialResult before) =>
            run(attempt) is var again && !KilledOrDied.Is(again) && again.Run.TraceHash != before.Run.TraceHash;
    }
}
