using Labs.Simulation;

namespace Labs.Grader.Questions;

/// <summary>Makes the quiz question "one line of your code was changed, and this run failed: which of these four changes was it?"</summary>
/// <remarks>The question's table of events ends at the <i>divergence</i>, where the run first differs from the same run of the unchanged
/// code. Only one option may explain that difference. So each distractor (wrong option) is compiled and replayed, and must behave like the
/// unchanged code up to and including that point.</remarks>
/// <param name="runner">Replays runs with any compiled code. Its <c>Code.Job</c> is the student's unchanged code.</param>
/// <param name="search">The search that found the bug. It lists all candidate changes in random order, and compiles them.</param>
internal sealed class ChangeQuestions(QuizTrialRunner runner, BugSearch search, Random random)
{
    private const int OptionCount = 4;

    // The most changes that are tried as distractors. Each must be compiled and replayed.
    private const int TriesMax = 9;

    /// <summary>Makes a question; returns null if the bug doesn't show clearly in a short table, or too few distractors are
    /// found.</summary>
    /// <param name="bug">A planted bug, with a traced run that has been shrunk to the steps and faults that the failure needs.</param>
    /// <param name="known">A change that another question reveals, and that must not be a distractor; null if there is none.</param>
    /// <param name="height">The maximum number of printed lines.</param>
    public Question? Make(Bug bug, CodeChange? known, int height)
    {
        var failing = bug.Failing;
        var original = runner.Replay(runner.Code.Job, failing, keepTrace: true);
        // The run must break a rule of the lab, not merely throw. Its trace must be whole; that of a long run loses its beginning.
        if (!failing.BreaksRule || !original.Passes || !failing.HasWholeTrace) return null;
        // The difference must follow the node's previous event at once, and not after a wait whose length may be random.
        if (Divergence.Between(original, failing) is not { IsImmediate: true } divergence) return null;
        // MayDisclose is false if the differing events would reveal a reference solution's messages or saved state.
        if (!divergence.MayDisclose(runner.Code) || SuiteSawEarlierDifference(original, failing, divergence)) return null;

        // The outline writes the question from the diverging node's history. BuildQuestion returns null if no table fits the height.
        var outline = new ChangeOutline(runner.Code, bug.Change!, failing, divergence);
        // Distractors are costly, so first see whether a table fits beside options as long as the answer, with one line to spare.
        if (outline.BuildQuestion([.. Enumerable.Repeat(outline.Answer, OptionCount)], height - 1) is not { } sample) return null;
        var candidates = Candidates(outline, sample).Where(other => other != known);
        var options = FindOptions(outline.Answer, candidates, original, failing);
        return options.Count == OptionCount ? outline.BuildQuestion([.. options.OrderBy(_ => random.Next())], height) : null;
    }

    // The question claims to show the first difference. But the suite may have seen an earlier one that no row shows, such as a call to the
    // application. So compare the suite's own narration of the two runs (the Story events) up to the divergence.
    private static bool SuiteSawEarlierDifference(QuizRun original, QuizRun failing, Divergence divergence)
    {
        return !StoryBefore(original, divergence.Expected).SequenceEqual(StoryBefore(failing, divergence.Seen));

        // The repair is the event at which the test ends all faults.
        IEnumerable<string> StoryBefore(QuizRun run, TraceEvent? end) => run.Trace
            .TakeWhile(happened => happened.At <= divergence.At && happened.Id != end?.Id)
            .Where(happened => happened.Event == EventKind.Story && !PlanEvents.IsRepair(happened)).Select(happened => happened.Text);
    }

    // Distractors come from the same list of changes as the bug, preferring files whose code the node has run.
    private IEnumerable<CodeChange> Candidates(ChangeOutline outline, Question sample)
    {
        // If the table omits a part of the node's history, two changes to the same method, constructor or property (Member) could both
        // explain the table. So the answer's member is then excluded.
        bool showsAllEvents = outline.History.IsComplete && sample.Rows.Sum(row => row.Events.Count) == outline.History.Events.Count;
        var filesRun = outline.History.Events.SelectMany(happened => new[] { happened.Source?.File, happened.Caller?.File })
            .Append(outline.Answer.Path).ToHashSet();
        return search.Changes.Where(other => showsAllEvents || other.Member != outline.Answer.Member)
            .OrderBy(other => !filesRun.Contains(other.Path));
    }

    // Returns the answer, followed by the distractors that were found, which may be too few. No two options change the same line.
    private List<CodeChange> FindOptions(CodeChange answer, IEnumerable<CodeChange> candidates, QuizRun original, QuizRun failing)
    {
        int eventsBeforeDivergence = Divergence.CommonPrefixLength(original, failing);
        List<CodeChange> options = [answer];
        int tries = 0;
        foreach (var candidate in candidates)
        {
            if (options.Exists(option => option.Place == candidate.Place)) continue;
            if (AgreesPastDivergence(candidate)) options.Add(candidate);
            tries++;
            if (options.Count == OptionCount || tries == TriesMax) break;
        }

        return options;

        bool AgreesPastDivergence(CodeChange change) => search.Compile(change) is { } job
            && Divergence.CommonPrefixLength(original, runner.Replay(job, failing, keepTrace: true)) > eventsBeforeDivergence;
    }
}
