using Labs.Simulation;

namespace Labs.Grader.Questions;

/// <summary>Asks which of four changes has made a run fail.</summary>
/// <remarks>The table ends where the run first differs from that of the student's code. Each wrong option is replayed, and must do what
/// the student's code does until after that point.</remarks>
/// <param name="runner">The runner of the student's code.</param>
/// <param name="search">The search, which has the changes.</param>
/// <param name="random">Chooses the options.</param>
internal sealed class ChangeQuestions(Runner runner, BugSearch search, Random random)
{
    private const int Options = 4;
    private const int TriesMax = 9;
    private const int WindowMin = 4;

    /// <summary>Makes a question; returns null if the bug doesn't show clearly in a short table.</summary>
    /// <param name="bug">A planted bug, with a shrunk run.</param>
    /// <param name="known">The change that another question names; null if there is none.</param>
    /// <param name="height">The most printed lines.</param>
    public Question? Make(Bug bug, CodeChange? known, int height)
    {
        var failing = bug.Failing;
        var original = runner.Repeat(runner.Code.Job, failing, keepTrace: true);
        if (!failing.BreaksRule || !original.Passes || failing.Trace is not [{ Id: 1 }, ..]) return null;
        if (Divergence.Between(original, failing) is not { IsImmediate: true } divergence || !divergence.IsShown(runner.Code)) return null;
        if (!StoryBefore(original, divergence.Expected).SequenceEqual(StoryBefore(failing, divergence.Seen))) return null;

        var change = bug.Change!;
        var history = new NodeHistory(failing, runner.Code, divergence.Seen ?? divergence.Before, showsSaves: true);
        // Room for wrong options that are as long as the right one, and one more line.
        var draft = Ask(failing, divergence, history, [.. Enumerable.Repeat(change, Options)], change, height - 1);
        if (draft is null) return null;
        int agreement = Divergence.Agreement(original, failing);
        List<CodeChange> changes = [change];
        bool isWhole = history.IsComplete && draft.Rows.Sum(row => row.Events.Count) == history.Events.Count;
        var rivals = Rivals(change, history, isWhole).Where(other => other != known && changes.TrueForAll(one => one.Place != other.Place));
        foreach (var other in rivals.Take(TriesMax))
        {
            if (search.Compile(other) is { } job
                && Divergence.Agreement(original, runner.Repeat(job, failing, keepTrace: true)) > agreement)
                changes.Add(other);
            if (changes.Count == Options)
                return Ask(failing, divergence, history, [.. changes.OrderBy(_ => random.Next())], change, height);
        }

        return null;

        // The suite may have seen an earlier difference, such as a call of the application, which no row shows.
        IEnumerable<string> StoryBefore(Run run, TraceEvent? end) => run.Trace
            .TakeWhile(one => one.At <= divergence.At && one.Id != end?.Id)
            .Where(one => one.Event == EventKind.Story && !Steps.IsRepair(one)).Select(one => one.Text);
    }

    // They are drawn like the bug, from the files that the node runs. If the table lacks a part of the node's history, two changes of one
    // method could both explain it.
    private IEnumerable<CodeChange> Rivals(CodeChange change, NodeHistory history, bool isWhole)
    {
        var files = history.Events.SelectMany(happened => new[] { happened.Source?.File, happened.Caller?.File })
            .Append(change.Path).ToHashSet();
        return search.Changes.Where(other => isWhole || other.Member != change.Member).OrderBy(other => !files.Contains(other.Path));
    }

    private Question? Ask(Run failing, Divergence divergence, NodeHistory history, CodeChange[] changes, CodeChange right, int height)
    {
        var wording = new Wording(failing);
        // In a part of a history, the messages of lower labs would only crowd out those of this one.
        string lower = runner.Code.Own == runner.Code.All ? "" : ", without most of the lower labs,";
        var window = history.Events.Where(happened => happened.At == divergence.At || IsOwn(happened)).ToList();
        var tables = Enumerable.Range(WindowMin, NodeHistory.EventsMax - WindowMin + 1).Reverse()
            .Select(count => (Events: (IReadOnlyList<TraceEvent>)[.. window.TakeLast(count)], IsWhole: false));
        if (!IsInLastTurn(right, divergence)) tables = [];
        if (history.IsComplete) tables = tables.Prepend((history.Events, true));
        return tables.Select(table => new Question
        {
            Kind = QuestionKind.Change,
            Setting = $"One line of your code was changed, and a run failed in the end: {wording.Named(Wording.Reason(failing.Result.Run.Failure!))}. "
                + (table.IsWhole ? history.Caption : $"The table has the last events of {wording.Introduce(history.Node)}{lower} up to the first difference.{history.Gaps}"),
            Rows = history.Rows(table.Events),
            Prompt = (divergence.Seen, table.IsWhole, divergence.Expected) switch
            {
                (null, _, _) => $"Up to here, your own code does the same. Then it {wording.Action(divergence.Expected!)}, but the changed code does not.",
                (_, true, _) => "The last row is the first in which the run differs from that of your own code.",
                (_, _, null) => "The last row is the first difference: your own code does not do this.",
                _ => $"The last row is the first difference: instead, your own code {wording.Action(divergence.Expected)}.",
            } + " Which change was made?",
            Options = [.. changes.Select(change => change.ToString())],
            Right = [Array.IndexOf(changes, right)],
            Explanation = $"{divergence.Tell(wording)} With any of the other changes, it does the same as the unchanged code here.",
            Lines = [CodeLines.Of(right.Member, right.Line)],
            Run = failing,
            Change = right,
        }).FirstOrDefault(question => question.Fits(height));
    }

    // Otherwise, the changed line may have done its harm before the first row of a partial history.
    private static bool IsInLastTurn(CodeChange change, Divergence divergence) => new[] { divergence.Seen, divergence.Expected }
        .SelectMany(happened => new[] { happened?.Source, happened?.Caller })
        .Any(source => source?.File == change.Path && CodeLines.Of(change.Member, change.Line) is var lines
            && source.Line >= lines.First && source.Line <= lines.Last);

    private bool IsOwn(TraceEvent happened) =>
        (happened.Event == EventKind.Save || happened.Peer is not null ? happened.Type : null)
        is not { } type || runner.Code.Own.Declares(type) || !runner.Code.All.Declares(type);
}
