using Labs.Simulation;

namespace Labs.Grader.Questions;

/// <summary>An unfinished question about a change. Given the options, it chooses the table, and words the question.</summary>
/// <param name="answer">The planted change.</param>
/// <param name="failing">The run with that change.</param>
internal sealed class ChangeOutline(StudentCode code, CodeChange answer, Run failing, Divergence divergence)
{
    private const int LastEventsMin = 4;

    public CodeChange Answer => answer;

    /// <summary>The history of the node at which the runs first differ, up to that difference in the failing run.</summary>
    public NodeHistory History { get; } = new(failing, code, divergence.Seen ?? divergence.Before, showsSaves: true);

    /// <summary>Returns the question with the longest table that fits into a number of printed lines; null if none fits.</summary>
    public Question? Ask(CodeChange[] options, int height) =>
        Tables().Select(table => Word(table, options)).FirstOrDefault(question => question.Fits(height));

    // The whole history comes first if it is complete, and then fewer and fewer of its last events.
    private IEnumerable<Table> Tables()
    {
        if (History.IsComplete) yield return new Table(History.Events, IsWholeHistory: true);
        // A partial table is fair only if the difference shows in the changed member. Elsewhere, the harm may have been done before the
        // first row.
        if (!DiffersInChangedMember()) yield break;
        // In a partial table, the messages of lower labs would only crowd out those of this one.
        var events = History.Events.Where(happened => happened.At == divergence.At || !IsOfLowerLab(happened)).ToList();
        for (int count = NodeHistory.EventsMax; count >= LastEventsMin; count--)
            yield return new Table([.. events.TakeLast(count)], IsWholeHistory: false);
    }

    private Question Word(Table table, CodeChange[] options)
    {
        var wording = new Wording(failing);
        string lowerLabsNote = code.Own == code.All ? "" : ", without most of the lower labs,";
        return new Question
        {
            Kind = QuestionKind.Change,
            Setting = $"One line of your code was changed, and a run failed in the end: {wording.Named(Wording.Reason(failing.Result.Run.Failure!))}. "
                + (table.IsWholeHistory ? History.Caption : $"The table has the last events of {wording.Introduce(History.Node)}{lowerLabsNote} up to the first difference.{History.RepeatsNote}"),
            Rows = History.Rows(table.Events),
            Prompt = $"{Difference(table, wording)} Which change was made?",
            Options = [.. options.Select(change => change.ToString())],
            Right = [Array.IndexOf(options, answer)],
            Explanation = $"{divergence.Tell(wording)} With any of the other changes, it does the same as the unchanged code here.",
            Lines = [CodeLines.Of(answer.Member, answer.Line)],
            Run = failing,
            Change = answer,
        };
    }

    // Seen is what the changed code does, and Expected is what the student's code does. Null means that this code does nothing.
    private string Difference(Table table, Wording wording)
    {
        if (divergence.Seen is null)
            return $"Up to here, your own code does the same. Then it {wording.Action(divergence.Expected!)}, but the changed code does not.";
        if (table.IsWholeHistory) return "The last row is the first in which the run differs from that of your own code.";
        if (divergence.Expected is null) return "The last row is the first difference: your own code does not do this.";
        return $"The last row is the first difference: instead, your own code {wording.Action(divergence.Expected)}.";
    }

    // Whether one of the two differing events has its line, or its caller's, among the printed lines of the changed member.
    private bool DiffersInChangedMember()
    {
        var member = CodeLines.Of(answer.Member, answer.Line);
        return new[] { divergence.Seen, divergence.Expected }
            .SelectMany(happened => new[] { happened?.Source, happened?.Caller })
            .Any(source => source?.File == answer.Path && source.Line >= member.First && source.Line <= member.Last);
    }

    // A save or a message whose type the student has declared in a lab below this one.
    private bool IsOfLowerLab(TraceEvent happened) => (happened.Event == EventKind.Save || happened.Peer is not null)
        && happened.Type is { } type && !code.Own.Declares(type) && code.All.Declares(type);

    private sealed record Table(IReadOnlyList<TraceEvent> Events, bool IsWholeHistory);
}
