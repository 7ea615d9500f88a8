using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Grading;

/// <summary>Decides who is to blame if a shrunk run doesn't repeat when it is replayed: a nondeterministic submission, or Labs.</summary>
/// <remarks>
/// <para>Shrinking finds a small failing run by allowing only some of a trial's faults and delays. Not all that are allowed need happen,
/// and the saved form of the run lists only those that did. Replaying the saved form should give the same <i>trace hash</i>, a fingerprint
/// of the run's events.</para>
/// <para>If the hashes differ, that alone proves nothing against the submission, because the two runs had different inputs. So each run is
/// repeated with its own input, and the submission is blamed only if a run differs from its own repetition.</para>
/// </remarks>
internal static class Divergence
{
    // A nondeterministic run may repeat by chance, so each of the two runs is repeated up to this many times.
    private const int Repetitions = 3;

    /// <summary>Returns whether the submission has proved to be nondeterministic.</summary>
    /// <remarks>A run whose worker process was killed or died has no hash to compare, so it never counts as a difference.</remarks>
    /// <param name="found">The shrunk run. Its <c>TriedAttempt</c> is the input that was actually run, and its <c>Attempt</c> is the saved
    /// form.</param>
    /// <param name="saved">The result of replaying the saved form.</param>
    /// <param name="run">Runs an attempt (the input of a run) in a new process.</param>
    /// <exception cref="GraderException">The two runs differ, but each is repeatable. That is a bug in Labs or in the lab's
    /// tests.</exception>
    public static bool IsNondeterministic(FailingRun found, TrialResult saved, Func<Attempt, TrialResult> run)
    {
        if (AbortedTrials.IsAborted(saved) || saved.Run.TraceHash == found.Result.Run.TraceHash) return false;
        if (Enumerable.Range(0, Repetitions).Any(_ => Differs(found.Attempt, saved) || Differs(found.TriedAttempt, found.Result)))
        {
            return true;
        }
        // A randomized scenario is saved as a plan, a list of steps in text form. WrongStep is the number of a step that the replay
        // couldn't parse.
        string why = saved.Run.Search is { WrongStep: > 0 and int step }
            ? $"step {step} of its plan can't be read back"
            : "replaying its faults gives a different run";
        throw new GraderException(
            $"this run can't be shrunk, because {why}. That is a bug in Labs or in the lab's tests, not in your code; please tell your "
            + $"instructor. The failure itself is real, and 'replay' with the same seed shows it: {PlainText.Line(found.Failure.Reason)}");

        bool Differs(Attempt attempt, TrialResult before) =>
            run(attempt) is var again && !AbortedTrials.IsAborted(again) && again.Run.TraceHash != before.Run.TraceHash;
    }
}
