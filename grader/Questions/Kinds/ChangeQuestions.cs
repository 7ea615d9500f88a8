using Labs.Simulation;

namespace Labs.Grader.Questions;

/// <summary>Asks which of four changes has made a run fail.</summary>
/// <remarks>The table ends where the run first differs from that of the student's code. Each distractor (wrong option) is replayed, and
/// must do what the student's code does until after that point.</remarks>
/// <param name="search">The search, which has the changes.</param>
/// <param name="random">Chooses the options.</param>
internal sealed class ChangeQuestions(Runner runner, BugSearch search, Random random)
{
    private const int OptionCount = 4;

    // The most changes that are tried as distractors. Each must be compiled and replayed.
    private const int TriesMax = 9;
    private const int LastEventsMin = 4;

    /// <summary>Makes a question; returns null if the bug doesn't show clearly in a short table.</summary>
    /// <param name="bug">A planted bug, with a shrunk run.</param>
    /// <param name="known">The change that another question names; null if there is none.</param>
    /// <param name="height">The most printed lines.</param>
    public Question? Make(Bug bug, CodeChange? known, int height)
    {
        var failing = bug.Failing;
        var original = runner.Repeat(runner.Code.Job, failing, keepTrace: true);
        if (!failing.BreaksRule || !original.Passes || !failing.HasWholeTrace) return null;
        if (Divergence.Between(original, failing) is not { IsImmediate: true } divergence) return null;
        if (!divergence.MayDisclose(runner.Code) || SuiteSawEarlierDifference(original, failing, divergence)) return null;

        var history = new NodeHistory(failing, runner.Code, divergence.Seen ?? divergence.Before, showsSaves: true);
        var draft = new Draft(bug.Change!, failing, divergence, history);
        // Distractors are costly, so first see whether a table fits beside options as long as the answer, with one line to spare.
        if (AskWithLongestTable(draft, [.. Enumerable.Repeat(draft.Answer, OptionCount)], height - 1) is not { } sample) return null;
        bool showsAllEvents = history.IsComplete && sample.Rows.Sum(row => row.Events.Count) == history.Events.Count;
        var options = FindOptions(draft, original, Candidates(draft, showsAllEvents).Where(other => other != known));
        return options.Count == OptionCount ? AskWithLongestTable(draft, [.. options.OrderBy(_ => random.Next())], height) : null;
    }

    // The suite may have seen an earlier difference, such as a call of the application, which no row shows.
    private static bool SuiteSawEarlierDifference(Run original, Run failing, Divergence divergence)
    {
        return !StoryBefore(original, divergence.Expected).SequenceEqual(StoryBefore(failing, divergence.Seen));

        IEnumerable<string> StoryBefore(Run run, TraceEvent? end) => run.Trace
            .TakeWhile(happened => happened.At <= divergence.At && happened.Id != end?.Id)
            .Where(happened => happened.Event == EventKind.Story && !Steps.IsRepair(happened)).Select(happened => happened.Text);
    }

    // Distractors are drawn like the bug, first from the files that the node runs. If the table lacks a part of the node's history, two
    // changes of one method could both explain it.
    private IEnumerable<CodeChange> Candidates(Draft draft, bool showsAllEvents)
    {
        var files = draft.History.Events.SelectMany(happened => new[] { happened.Source?.File, happened.Caller?.File })
            .Append(draft.Answer.Path).ToHashSet();
        return search.Changes.Where(other => showsAllEvents || other.Member != draft.Answer.Member)
            .OrderBy(other => !files.Contains(other.Path));
    }

    // Returns the answer and the distractors that were found. No two of them change the same line.
    private List<CodeChange> FindOptions(Draft draft, Run original, IEnumerable<CodeChange> candidates)
    {
        int agreement = Divergence.Agreement(original, draft.Failing);
        List<CodeChange> options = [draft.Answer];
        int tries = 0;
        foreach (var candidate in candidates)
        {
            if (options.Exists(option => option.Place == candidate.Place)) continue;
            if (AgreesLonger(candidate)) options.Add(candidate);
            tries++;
            if (options.Count == OptionCount || tries == TriesMax) break;
        }

        return options;

        bool AgreesLonger(CodeChange change) => search.Compile(change) is { } job
            && Divergence.Agreement(original, runner.Repeat(job, draft.Failing, keepTrace: true)) > agreement;
    }

    // Whether a table fits depends on the text around it, so each is worded in turn.
    private Question? AskWithLongestTable(Draft draft, CodeChange[] options, int height) =>
        Tables(draft).Select(table => Ask(draft, table, options)).FirstOrDefault(question => question.Fits(height));

    // The whole history comes first if it is complete, and then fewer and fewer of its last events.
    private IEnumerable<Table> Tables(Draft draft)
    {
        if (draft.History.IsComplete) yield return new Table(draft.History.Events, IsWholeHistory: true);
        // A part is fair only if the difference shows in the changed member. Elsewhere, the harm may have been done before the first row.
        if (!DiffersInChangedMember(draft)) yield break;
        // In a part of a history, the messages of lower labs would only crowd out those of this one.
        var events = draft.History.Events.Where(happened => happened.At == draft.Divergence.At || !IsOfLowerLab(happened)).ToList();
        for (int count = NodeHistory.EventsMax; count >= LastEventsMin; count--)
            yield return new Table([.. events.TakeLast(count)], IsWholeHistory: false);
    }

    private Question Ask(Draft draft, Table table, CodeChange[] options)
    {
        var (answer, failing, divergence, history) = draft;
        var wording = new Wording(failing);
        string lowerLabsNote = runner.Code.Own == runner.Code.All ? "" : ", without most of the lower labs,";
        return new Question
        {
            Kind = QuestionKind.Change,
            Setting = $"One line of your code was changed, and a run failed in the end: {wording.Named(Wording.Reason(failing.Result.Run.Failure!))}. "
                + (table.IsWholeHistory ? history.Caption : $"The table has the last events of {wording.Introduce(history.Node)}{lowerLabsNote} up to the first difference.{history.RepeatsNote}"),
            Rows = history.Rows(table.Events),
            // Seen is what the changed code does, and Expected what the student's code does. Null means that this code does nothing.
            Prompt = (divergence.Seen, table.IsWholeHistory, divergence.Expected) switch
            {
                (null, _, _) => $"Up to here, your own code does the same. Then it {wording.Action(divergence.Expected!)}, but the changed code does not.",
                (_, true, _) => "The last row is the first in which the run differs from that of your own code.",
                (_, _, null) => "The last row is the first difference: your own code does not do this.",
                _ => $"The last row is the first difference: instead, your own code {wording.Action(divergence.Expected)}.",
            } + " Which change was made?",
            Options = [.. options.Select(change => change.ToString())],
            Right = [Array.IndexOf(options, answer)],
            Explanation = $"{divergence.Tell(wording)} With any of the other changes, it does the same as the unchanged code here.",
            Lines = [CodeLines.Of(answer.Member, answer.Line)],
            Run = failing,
            Change = answer,
        };
    }

    // Whether one of the two differing events has its line, or its caller's, among the printed lines of the changed member.
    private static bool DiffersInChangedMember(Draft draft)
    {
        var member = CodeLines.Of(draft.Answer.Member, draft.Answer.Line);
        return new[] { draft.Divergence.Seen, draft.Divergence.Expected }
            .SelectMany(happened => new[] { happened?.Source, happened?.Caller })
            .Any(source => source?.File == draft.Answer.Path && source.Line >= member.First && source.Line <= member.Last);
    }

    // A save or a message whose type the student has declared in a lab below this one.
    private bool IsOfLowerLab(TraceEvent happened) => (happened.Event == EventKind.Save || happened.Peer is not null)
        && happened.Type is { } type && !runner.Code.Own.Declares(type) && runner.Code.All.Declares(type);

    // The answer is the planted change. The history is that of the node at which the runs first differ, in the failing run.
    private sealed record Draft(CodeChange Answer, Run Failing, Divergence Divergence, NodeHistory History);

    private sealed record Table(IReadOnlyList<TraceEvent> Events, bool IsWholeHistory);
}
