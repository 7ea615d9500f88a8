using Labs.Simulation;

namespace Labs.Grader.Questions;

/// <summary>Picks the table of events and writes the text for the quiz question "which change was made?", once its options are
/// known.</summary>
/// <remarks>
/// <para>The table follows one node up to the first point at which the changed code behaves differently from the student's. Ideally it
/// shows the node's whole history since its latest start. If that is incomplete or too long, it shows only the last events.</para>
/// <para>The difference is an output, such as a send or a save. <c>divergence.Seen</c> is the changed code's output, and
/// <c>divergence.Expected</c> is that of the student's code. One of them is null if that code does nothing at this point.</para>
/// </remarks>
/// <param name="answer">The planted change.</param>
/// <param name="failing">The run with that change.</param>
/// <param name="divergence">The first difference between that run and the same run of the unchanged code.</param>
internal sealed class ChangeOutline(StudentCode code, CodeChange answer, QuizRun failing, Divergence divergence)
{
    // A partial table is shortened until it fits, but not below this many events.
    private const int PartialTableEventsMin = 4;

    public CodeChange Answer => answer;

    /// <summary>What the diverging node has seen and done in the failing run, up to the difference. If the difference is that the changed
    /// code omits an action, the history ends with the event before it.</summary>
    public NodeHistory History { get; } = new(failing, code, divergence.Seen ?? divergence.Before, showsSaves: true);

    /// <summary>Returns the question with the longest table that lets it fit into <paramref name="height"/> printed lines; null if none
    /// does.</summary>
    public Question? BuildQuestion(CodeChange[] options, int height) =>
        Tables().Select(table => WriteQuestion(table, options)).FirstOrDefault(question => question.Fits(height));

    // Lists the possible tables, best first: the whole history, and then fewer and fewer of its last events.
    private IEnumerable<Table> Tables()
    {
        // A history is incomplete if the node may know something that no row shows, such as a snapshot's content.
        if (History.IsComplete) yield return new Table(History.Events, IsWholeHistory: true);
        // A partial table is fair only if the difference shows in the changed member. Otherwise the change may have done its harm before
        // the first row, where the student can't see it.
        if (!DiffersInChangedMember()) yield break;
        // The events of lower labs, which this lab builds on, would crowd out its own. Keep only those at the instant of the difference.
        var events = History.Events.Where(happened => happened.At == divergence.At || !IsOfLowerLab(happened)).ToList();
        for (int count = NodeHistory.EventsMax; count >= PartialTableEventsMin; count--)
            yield return new Table([.. events.TakeLast(count)], IsWholeHistory: false);
    }

    private Question WriteQuestion(Table table, CodeChange[] options)
    {
        // The describer puts events into words, and replaces node addresses with names such as "server 1".
        var wording = new RunDescriber(failing);
        // LabIndex covers this lab's sources, and FullIndex also those of lower labs. Without lower labs, they are the same object.
        string lowerLabsNote = code.LabIndex == code.FullIndex ? "" : ", without most of the lower labs,";
        return new Question
        {
            Kind = QuestionKind.Change,
            Setting = $"One line of your code was changed, and a run failed in the end: {wording.ReplaceAddresses(RunDescriber.FailureText(failing.Result.Run.Failure!))}. "
                + (table.IsWholeHistory ? History.Caption : $"The table has the last events of {wording.NameWithGroupSize(History.Node)}{lowerLabsNote} up to the first difference.{History.RepeatsNote}"),
            Rows = History.Rows(table.Events),
            Prompt = $"{DescribeDifference(table, wording)} Which change was made?",
            Options = [.. options.Select(change => change.ToString())],
            Right = [Array.IndexOf(options, answer)],
            Explanation = $"{divergence.Describe(wording)} With any of the other changes, it does the same as the unchanged code here.",
            Lines = [CodeLines.Of(answer.Member, answer.Line)],
            Run = failing,
            Change = answer,
        };
    }

    private string DescribeDifference(Table table, RunDescriber wording)
    {
        if (divergence.Seen is null)
            return $"Up to here, your own code does the same. Then it {wording.DescribeEvent(divergence.Expected!)}, but the changed code does not.";
        if (table.IsWholeHistory) return "The last row is the first in which the run differs from that of your own code.";
        if (divergence.Expected is null) return "The last row is the first difference: your own code does not do this.";
        return $"The last row is the first difference: instead, your own code {wording.DescribeEvent(divergence.Expected)}.";
    }

    // Whether either of the two differing events was produced by (Source), or called from (Caller), a line of the changed method,
    // constructor or property. Of a long member, CodeLines.Of keeps only the lines around the change.
    private bool DiffersInChangedMember()
    {
        var member = CodeLines.Of(answer.Member, answer.Line);
        return new[] { divergence.Seen, divergence.Expected }
            .SelectMany(happened => new[] { happened?.Source, happened?.Caller })
            .Any(source => source?.File == answer.Path && source.Line >= member.First && source.Line <= member.Last);
    }

    // Whether the event is a save or a message (which has a peer) whose type the student declared in a lower lab.
    private bool IsOfLowerLab(TraceEvent happened) => (happened.Event == EventKind.Save || happened.Peer is not null)
        && happened.Type is { } type && !code.LabIndex.Declares(type) && code.FullIndex.Declares(type);

    private sealed record Table(IReadOnlyList<TraceEvent> Events, bool IsWholeHistory);
}
