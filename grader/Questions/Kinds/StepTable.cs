using System.Text.RegularExpressions;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>The table for the quiz question "which fault must be removed for this run to pass?", which lists what the test did in a failing
/// run.</summary>
/// <remarks>The rows are the sentences of the run's <see cref="Story"/>, mostly the steps of the test's plan, such as a crash or a client's
/// call. The table stops at the <i>repair</i>, where the test ends all faults before its final checks, if the run gets that far.</remarks>
internal sealed partial class StepTable
{
    private readonly List<(string Text, TraceEvent Event)> _sentences;

    public StepTable(QuizRun run, RunDescriber wording)
    {
        // The story's last sentence is the failure, which the question states separately. A story's sentence holds only the id of its trace
        // event, or 0 if it has none. Index.Find turns the id into the event.
        _sentences =
        [
            .. Story.Sentences(run.Result.Run).SkipLast(1).Where(sentence => sentence.Event > 0)
                .Select(sentence => (sentence.Text, Event: run.Index.Find(sentence.Event)!))
                .Where(sentence => !IsCallByStep(sentence.Event, run)),
        ];
        int repair = _sentences.FindIndex(sentence => PlanEvents.IsRepair(sentence.Event));
        EndsWithRepair = repair >= 0;
        // A row calls a node by its name ("server 1") instead of its address ("raft/1"). PlainText.Line makes the text safe to print.
        Rows =
        [
            .. _sentences.Take(EndsWithRepair ? repair + 1 : _sentences.Count)
                .Select(sentence =>
                    new Row(PlainText.Line(wording.ReplaceAddresses(TextOf(sentence.Event, sentence.Text))), [sentence.Event])),
        ];
    }

    public IReadOnlyList<Row> Rows { get; }

    public bool EndsWithRepair { get; }

    /// <summary>Returns the number of a step's row, counting from 1, or 0 if the run did not take the step.</summary>
    public int RowOf(PlanStep step) => RowOf($"{step.Number}");

    // Whether an event is the start of a client's operation that a step has just caused. Its row would only repeat the step's row.
    private static bool IsCallByStep(TraceEvent happened, QuizRun run) => happened.Event == EventKind.Invoke
        && run.Index.Find(happened.Cause) is { } cause && cause.At == happened.At && PlanEvents.StepStartedBy(cause) is not null;

    private int RowOf(string stepNumber) =>
        _sentences.FindIndex(sentence => $"{PlanEvents.StepStartedBy(sentence.Event)?.Number}" == stepNumber) + 1;

    private string TextOf(TraceEvent happened, string sentence)
    {
        // A step may end with a reference to another step, but the student sees only row numbers. So "of step 7" becomes, say, "of row 3".
        if (PlanEvents.StepStartedBy(happened) is { } step)
            return StepReference().Replace(step.Text, other => $"of row {RowOf(other.Groups["step"].Value)}");
        // WithEmptyDisk marks the restart of a node that has saved nothing. The story's "restarts with an empty disk" would read like an
        // additional fault.
        return happened.Variant == EventVariant.WithEmptyDisk ? $"{happened.Node} restarts" : sentence;
    }

    [GeneratedRegex(@"of step (?<step>\d+)\z", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex StepReference();
}
