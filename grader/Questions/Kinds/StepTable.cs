using System.Text.RegularExpressions;
using Labs.Reporting;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Questions;

/// <summary>The table of a question about a fault: a failing run's story, up to the moment at which all faults end.</summary>
internal sealed partial class StepTable
{
    private readonly List<(string Text, TraceEvent Event)> _sentences;

    public StepTable(Run run, Wording wording)
    {
        _sentences =
        [
            .. Story.Sentences(run.Result.Run).SkipLast(1).Where(sentence => sentence.Event > 0)
                .Select(sentence => (sentence.Text, Event: run.Index.Find(sentence.Event)!))
                .Where(sentence => !IsCallByStep(sentence.Event, run)),
        ];
        int repair = _sentences.FindIndex(sentence => Steps.IsRepair(sentence.Event));
        EndsWithRepair = repair >= 0;
        Rows =
        [
            .. _sentences.Take(EndsWithRepair ? repair + 1 : _sentences.Count)
                .Select(sentence => new Row(PlainText.Line(wording.Named(TextOf(sentence.Event, sentence.Text))), [sentence.Event])),
        ];
    }

    public IReadOnlyList<Row> Rows { get; }

    public bool EndsWithRepair { get; }

    /// <summary>Returns the number of a step's row, from 1.</summary>
    public int RowOf(PlanStep step) => RowOf($"{step.Number}");

    // A step that calls a client says the same as the call.
    private static bool IsCallByStep(TraceEvent happened, Run run) => happened.Event == EventKind.Invoke
        && run.Index.Find(happened.Cause) is { } cause && cause.At == happened.At && Steps.At(cause) is not null;

    private int RowOf(string stepNumber) => _sentences.FindIndex(sentence => $"{Steps.At(sentence.Event)?.Number}" == stepNumber) + 1;

    private string TextOf(TraceEvent happened, string sentence)
    {
        if (Steps.At(happened) is { } step)
            return StepReference().Replace(step.Text, other => $"of row {RowOf(other.Groups["step"].Value)}");
        // An empty disk would read like one more fault.
        return happened.Variant == EventVariant.WithEmptyDisk ? $"{happened.Node} restarts" : sentence;
    }

    [GeneratedRegex(@"of step (?<step>\d+)\z", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex StepReference();
}
