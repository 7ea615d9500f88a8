using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Makes the quiz question "which of these faults must be removed for this failing run to pass?"</summary>
/// <remarks>
/// <para>The bug is the student's own, or was <i>planted</i> by changing one line in a copy of the student's code. The student sees a table
/// of the run's steps, such as crashes and clients' calls, and each option is a row of that table.</para>
/// <para>The question starts from a <i>shrunk</i> run, from which the steps that the failure doesn't need have been removed. Such a run
/// normally fails only with all of its faults, so it offers no wrong options. One of its faults becomes the answer. Faults from other runs
/// are then inserted as distractors (wrong options), as long as replays confirm that the answer is still the only right option.</para>
/// </remarks>
/// <param name="runs">Runs whose faults can become distractors.</param>
internal sealed partial class FaultQuestions(QuizTrialRunner runner, IReadOnlyList<QuizRun> runs, Random random)
{
    // No further distractor is tried once the replays for a question have simulated this many events.
    private const int EventsMax = 400_000;

    // The limit on the shrunk run's steps and delays (its DeviationKeys), before distractors are added.
    private const int StepsMax = 12;

    private const int OptionsMin = 3;
    private const int OptionsMax = 4;

    /// <summary>A cheap check before shrinking: whether the bug's run passes, or fails in another way, once all faults are
    /// removed.</summary>
    public bool MayNeedFault(Bug bug) =>
        !runner.Replay(bug.Job, bug.Failing.WithDeviations(bug.Failing.KeysWithoutFaults)).FailsLike(bug.Failing);

    /// <summary>Makes a question; returns null if the bug needs no fault, or its run doesn't make a short and fair question.</summary>
    /// <param name="bug">A planted bug, or the student's own (whose <c>Change</c> is null), with a shrunk run.</param>
    /// <param name="height">The maximum number of printed lines.</param>
    public Question? Make(Bug bug, int height)
    {
        long eventsAtStart = runner.EventCount;
        var shrunk = bug.Failing;
        bool isReadable = shrunk.DeviationKeys.Count <= StepsMax && !shrunk.DeviationKeys.Any(key => LatePoint().IsMatch(key));
        // Ask only about a violation of safety or liveness (BreaksRule), and not about an exception or an endless loop.
        if (!shrunk.BreaksRule || !isReadable) return null;
        var answer = shrunk.Faults.OrderBy(_ => random.Next()).FirstOrDefault(fault => bug.ReplayWithout(fault, runner).Passes);
        if (answer is null) return null;

        var outline = new FaultOutline(runner, bug, answer, Distractors: []);
        foreach (var candidate in FaultCandidates.InOrder(runs, shrunk, answer.Step, random))
        {
            if (outline.Options.Count == OptionsMax || runner.EventCount - eventsAtStart > EventsMax) break;
            // TryAddDistractor inserts the fault into the run, and returns null unless replays confirm that it is a wrong option.
            outline = outline.TryAddDistractor(candidate, random) ?? outline;
        }

        // IsStable checks that the answer stays right if the nodes get other random numbers, which the student can't see.
        if (outline.Options.Count < OptionsMin || !outline.IsStable()) return null;
        var question = Ask(outline);
        if (!question.Fits(height)) return null;
        // For a planted bug, the question claims that the unchanged code (Code.Job) passes this run, with the added faults. Check that.
        return bug.Change is null || runner.Replay(runner.Code.Job, outline.Run).Passes ? question : null;
    }

    private Question Ask(FaultOutline outline)
    {
        var (bug, run) = (outline.Bug, outline.Run);
        var wording = new RunDescriber(run);
        var table = new StepTable(run, wording);
        // The options, and the right one, are row numbers in the table of steps, from 1.
        int[] options = [.. outline.Options.Select(fault => table.RowOf(fault.Step))];
        int right = table.RowOf(outline.Answer.Step);
        random.Shuffle(options);
        var failure = run.Result.Run.Failure!;
        return new Question
        {
            Kind = QuestionKind.Fault,
            Setting = Setting(bug, table, wording),
            Rows = table.Rows,
            Prompt = $"At {RunDescriber.FormatTime(failure.At)} ms the run fails: {wording.ReplaceAddresses(RunDescriber.FailureText(failure))}. "
                + "Which one of these faults must be removed for the run to pass?",
            Options = [.. options.Select(row => $"row {row}: {table.Rows[row - 1].Text}")],
            Right = [Array.IndexOf(options, right)],
            Explanation = $"Without row {right}, the run passes. Without the row of any other option, it fails in the same way."
                + FirstEffectOfChange(bug, wording),
            PlanNote = $"To see the run pass, delete step {outline.Answer.Step.Number} (row {right}) from the plan that is named below.",
            // The answer key prints the method that contains the planted change, with the changed line marked.
            Lines = bug.Change is { } change ? [CodeLines.Of(change.Member, around: change.Line)] : [],
            Run = run,
            Change = bug.Change,
        };
    }

    private static string Setting(Bug bug, StepTable table, RunDescriber wording)
    {
        bool hasPoint = PlanStep.In(bug.Failing.DeviationKeys).Any(step => step.IsAtPoint);
        return $"The table has the steps of a test with {wording.DescribeNodes()}. "
            + (hasPoint ? "A step that begins with 'at' or 'after' happens within the step above it. " : "")
            + (table.EndsWithRepair ? "The last row ends every fault, however long; the test's checks follow. " : "")
            + (bug.Change is null ? "Your code fails this test." : $"Your code passes this test, but not with this change: {bug.Change}");
    }

    // Returns a sentence on where the planted change first alters the run. It is empty if nothing was planted, if no difference is found,
    // or if the difference would disclose the messages or saved state of a reference solution.
    private string FirstEffectOfChange(Bug bug, RunDescriber wording)
    {
        if (bug.Change is null) return "";
        var divergence = Divergence.Between(runner.Replay(runner.Code.Job, bug.Failing, keepTrace: true), bug.Failing);
        return divergence?.MayDisclose(runner.Code) == true ? $" This is where the change first shows: {divergence.Describe(wording)}" : "";
    }

    // A step may happen at a "point" within the step before it, as in "at the 6th Pull". This matches a point from "the 4th" upward. The
    // table lists only steps, so a student couldn't tell which message that is.
    [GeneratedRegex(@"\bthe (?![123][a-z])\d+[a-z]{2} ", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex LatePoint();
}
