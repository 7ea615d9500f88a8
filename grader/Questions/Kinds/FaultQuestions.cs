using System.Text.RegularExpressions;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>Makes the quiz question "which of these faults must be removed for this failing run to pass?"</summary>
/// <remarks>
/// <para>The student sees a table of what a test did, and must work out which fault triggers a bug. For example, if a server replies to a
/// put without saving it:</para>
/// <code>
/// row 1: pause server 2    a distractor (wrong option): the run fails without it, too
/// row 2: put x
/// row 3: crash server 0    the answer: without it, the put isn't lost
/// row 4: crash server 1    another distractor
/// row 5: get x             returns the old value
/// </code>
/// <para>The bug is the student's own, or was <i>planted</i> by changing one line in a copy of the student's code. The question starts from
/// a <i>shrunk</i> run, which has only the steps that the failure needs. So the wrong options must be added. <see cref="Make"/> does
/// this:</para>
/// <list type="number">
/// <item>It picks as the answer a fault without which the run passes.</item>
/// <item>It inserts faults from other runs, one by one, and keeps each if replays show that the answer is still the only right one.</item>
/// <item>It rejects the question if it has too few options, depends on luck, is too long, or says something untrue.</item>
/// </list>
/// <para>Whatever the question claims must have been confirmed by a replay. The same seed must give the same question on any machine, so
/// limit work by counts, never by time. To check a change, run <c>labs quiz</c>, and replay a question as its answer key describes.</para>
/// </remarks>
/// <param name="runner">Replays a run on any compiled code (a <c>Job</c>): <c>bug.Job</c> has the bug, and <c>runner.Code.Job</c> is the
/// student's code as submitted.</param>
/// <param name="runs">Runs whose faults can become distractors.</param>
internal sealed partial class FaultQuestions(QuizTrialRunner runner, IReadOnlyList<QuizRun> runs, Random random)
{
    // No further distractor is tried once the replays for a question have simulated this many events. This heuristic trades the time to
    // make a quiz against the chance of finding enough options.
    private const int EventsMax = 400_000;

    // A heuristic for how much a student can follow. It limits the shrunk run's deviations: the steps and delays that the test added to an
    // undisturbed run. Each is stored as a line of text, its key, such as "step 3 crash raft/1 for 250 ms".
    private const int DeviationsMax = 12;

    // These count the answer, too.
    private const int OptionsMin = 3;
    private const int OptionsMax = 4;

    /// <summary>Returns false if the bug fails in the same way without any fault, so that it is not worth shrinking for this
    /// question.</summary>
    /// <param name="bug">A bug whose run has not been shrunk yet.</param>
    public bool MayNeedFault(Bug bug) =>
        !runner.Replay(bug.Job, bug.Failing.WithDeviations(bug.Failing.KeysWithoutFaults)).FailsLike(bug.Failing);

    /// <summary>Makes a question; returns null if the bug needs no fault, or its run doesn't make a short and fair question.</summary>
    /// <param name="bug">A planted bug, or the student's own (whose <c>Change</c> is null), with a shrunk run.</param>
    /// <param name="height">The maximum number of printed lines.</param>
    public Question? Make(Bug bug, int height)
    {
        long eventsAtStart = runner.EventCount;
        var shrunk = bug.Failing;
        // A student must be able to follow the run: it has to be short, and must not depend on counting many messages.
        bool isEasyToFollow = shrunk.DeviationKeys.Count <= DeviationsMax
            && !shrunk.DeviationKeys.Any(key => OrdinalAboveThird().IsMatch(key));
        // Ask only about a violation of safety or liveness (BreaksRule), and not about an exception or an endless loop.
        if (!shrunk.BreaksRule || !isEasyToFollow) return null;
        var answer = shrunk.Faults.OrderBy(_ => random.Next()).FirstOrDefault(fault => bug.ReplayWithout(fault, runner).Passes);
        if (answer is null) return null;

        // The draft holds the options, and the failing run with the distractors so far. Plausible candidates tend to come first.
        var draft = new FaultOutline(runner, bug, answer, Distractors: []);
        foreach (var candidate in FaultCandidates.InOrder(runs, shrunk, answer.Step, random))
        {
            if (draft.Options.Count == OptionsMax || runner.EventCount - eventsAtStart > EventsMax) break;
            // TryAddDistractor inserts the fault into the run, and returns null unless replays confirm that it is a wrong option.
            draft = draft.TryAddDistractor(candidate, random) ?? draft;
        }

        // IsStable checks that the answer stays right if the nodes get other random numbers, which the student can't see.
        if (draft.Options.Count < OptionsMin || !draft.IsStable()) return null;
        var question = Ask(draft);
        if (!question.Fits(height)) return null;
        // For a planted bug, the question claims that the unchanged code (Code.Job) passes this run, with the added faults. Check that.
        return bug.Change is null || runner.Replay(runner.Code.Job, draft.Run).Passes ? question : null;
    }

    private Question Ask(FaultOutline draft)
    {
        var (bug, run) = (draft.Bug, draft.Run);
        var describer = new RunDescriber(run);
        var table = new StepTable(run, describer);
        // The options, and the right one, are row numbers in the table of steps, from 1.
        int[] options = [.. draft.Options.Select(fault => table.RowOf(fault.Step))];
        int right = table.RowOf(draft.Answer.Step);
        random.Shuffle(options);
        var failure = run.Result.Run.Failure!;
        return new Question
        {
            Kind = QuestionKind.Fault,
            Setting = Introduction(bug, table, describer),
            Rows = table.Rows,
            Prompt =
                $"At {RunDescriber.FormatTime(failure.At)} ms the run fails: {describer.ReplaceAddresses(RunDescriber.FailureText(failure))}. "
                + "Which one of these faults must be removed for the run to pass?",
            Options = [.. options.Select(row => $"row {row}: {table.Rows[row - 1].Text}")],
            Right = [Array.IndexOf(options, right)],
            Explanation = $"Without row {right}, the run passes. Without the row of any other option, it fails in the same way."
                + FirstEffectOfChange(bug, describer),
            PlanNote = $"To see the run pass, delete step {draft.Answer.Step.Number} (row {right}) from the plan that is named below.",
            // The answer key prints the method that contains the planted change, with the changed line marked.
            Lines = bug.Change is { } change ? [CodeLines.Of(change.Member, around: change.Line)] : [],
            Run = run,
            Change = bug.Change,
        };
    }

    private static string Introduction(Bug bug, StepTable table, RunDescriber describer)
    {
        bool hasInterruptingStep = PlanStep.In(bug.Failing.DeviationKeys).Any(step => step.IsAtPoint);
        return $"The table has the steps of a test with {describer.DescribeNodes()}. "
            + (hasInterruptingStep ? "A step that begins with 'at' or 'after' happens within the step above it. " : "")
            + (table.EndsWithRepair ? "The last row ends every fault, however long; the test's checks follow. " : "")
            + (bug.Change is null ? "Your code fails this test." : $"Your code passes this test, but not with this change: {bug.Change}");
    }

    // Returns a sentence for the explanation on where the planted change first alters the run; empty if there is nothing to show. This bug
    // comes from the draft, so its run is the one that the student sees, with the distractors.
    private string FirstEffectOfChange(Bug bug, RunDescriber describer)
    {
        if (bug.Change is null) return "";
        var divergence = Divergence.Between(runner.Replay(runner.Code.Job, bug.Failing, keepTrace: true), bug.Failing);
        // MayDisclose gives permission: it is true if the sentence reveals no message or saved state of a reference solution.
        return divergence?.MayDisclose(runner.Code) == true
            ? $" This is where the change first shows: {divergence.Describe(describer)}"
            : "";
    }

    // A step can interrupt another at a counted event, as in "after the 2nd save of raft/1: crash ...". The table shows no such events, so
    // the student must count them mentally. As a heuristic, three are fair, and this matches "the 4th" and upward. PointName writes these
    // words; if they change, this pattern silently stops matching.
    [GeneratedRegex(@"\bthe (?![123][a-z])\d+[a-z]{2} ", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex OrdinalAboveThird();
}
