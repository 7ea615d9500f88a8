using Labs.Simulation;

namespace Labs.Grader.Questions;

/// <summary>Asks which of four changes has made a run fail.</summary>
/// <remarks>The table ends where the run first differs from that of the student's code. Each distractor is replayed, and
/// must do what the student's code does until after that point.</remarks>
internal sealed class ChangeQuestions(Runner runner, BugSearch search, Random random)
{
    private const int OptionCount = 4;

    // The most changes that are tried as distractors. Each must be compiled and replayed.
    private const int TriesMax = 9;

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

        var outline = new ChangeOutline(runner.Code, bug.Change!, failing, divergence);
        // Distractors are costly, so first see whether a table fits beside options as long as the answer, with one line to spare.
        if (outline.Ask([.. Enumerable.Repeat(outline.Answer, OptionCount)], height - 1) is not { } sample) return null;
        var candidates = Candidates(outline, sample).Where(other => other != known);
        var options = FindOptions(outline.Answer, candidates, original, failing);
        return options.Count == OptionCount ? outline.Ask([.. options.OrderBy(_ => random.Next())], height) : null;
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
    private IEnumerable<CodeChange> Candidates(ChangeOutline outline, Question sample)
    {
        bool showsAllEvents = outline.History.IsComplete && sample.Rows.Sum(row => row.Events.Count) == outline.History.Events.Count;
        var files = outline.History.Events.SelectMany(happened => new[] { happened.Source?.File, happened.Caller?.File })
            .Append(outline.Answer.Path).ToHashSet();
        return search.Changes.Where(other => showsAllEvents || other.Member != outline.Answer.Member)
            .OrderBy(other => !files.Contains(other.Path));
    }

    // Returns the answer and the distractors that were found. No two of them change the same line.
    private List<CodeChange> FindOptions(CodeChange answer, IEnumerable<CodeChange> candidates, Run original, Run failing)
    {
        int agreement = Divergence.Agreement(original, failing);
        List<CodeChange> options = [answer];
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
            && Divergence.Agreement(original, runner.Repeat(job, failing, keepTrace: true)) > agreement;
    }
}
