using System.Diagnostics;
using System.Text.RegularExpressions;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;
using Spectre.Console;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Grading;

/// <summary>Prints the progress of <c>labs search</c> and then how much it has covered, so that a student can judge what a search without a
/// failure is worth.</summary>
/// <remarks>
/// <para>A <see cref="RandomSearch"/> runs trials with new seeds until the time is up. An <see cref="ExhaustiveSearch"/> takes a few fixed
/// situations, its <i>starts</i>, and tries all runs with no fault, then all with one fault, and so on. Its summary must claim no more than
/// was tried.</para>
/// <para>Both searches stop at a failure, and may stop at an inconclusive run, which the messages call "could not be checked". Both leave
/// out the <i>unwritten</i> scenarios, which need code that the student hasn't written yet.</para>
/// </remarks>
internal sealed partial class SearchReport(IAnsiConsole console)
{
    private static readonly TimeSpan StatusPeriod = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan PipedLinePeriod = TimeSpan.FromSeconds(15);

    private readonly Stopwatch _stopwatch = Stopwatch.StartNew();

    private string Elapsed => $"{_stopwatch.Elapsed.TotalSeconds:N0} s";

    /// <summary>Runs a search and shows its progress: as one changing line on a terminal, or as an occasional new line in a pipe or
    /// file.</summary>
    /// <param name="progress">Describes the progress so far.</param>
    /// <param name="search">Runs the search, and calls the given action after each trial.</param>
    public FoundFailure? RunWithProgress(Func<string> progress, Func<Action, FoundFailure?> search)
    {
        var lastShownAt = TimeSpan.Zero;
        return console.Profile.Capabilities.Interactive
            ? console.Status().Start("Starting workers", status => search(() => ShowIfDue(StatusPeriod, text => status.Status = text)))
            : search(() => ShowIfDue(PipedLinePeriod, Print));

        void ShowIfDue(TimeSpan period, Action<string> show)
        {
            if (_stopwatch.Elapsed - lastShownAt < period) return;
            lastShownAt = _stopwatch.Elapsed;
            show($"{Elapsed}: {progress()}");
        }
    }

    /// <summary>Prints how many trials a random search has passed, and why it ended.</summary>
    /// <param name="found">The trial that ended the search; null if the time ran out or the user stopped it.</param>
    public void Print(RandomSearch search, FoundFailure? found)
    {
        // InGrade counts a grade's trials, without the unwritten scenarios. If all are unwritten, there is no coverage to report.
        if (search.InGrade == 0) return;
        PrintUnwritten(search.Unwritten);
        if (search.NotChecked > 0) Print($"{Count(search.NotChecked, "trial")} could not be checked.");
        string passed = $"{search.Passed:N0} {(search.Passed == 1 ? "trial" : "trials")} had passed";
        Print(found?.Result.Verdict switch
        {
            null when search.Passed == 0 => $"No trial has finished in {Elapsed}, so nothing was checked; give more --time.",
            null => $"No failure in {search.Passed:N0} trials and {Elapsed}. A grade has {search.InGrade:N0} trials of these scenarios.",
            Verdict.Inconclusive => $"Stopped after {Elapsed}, at a trial that could not be checked; {passed}.",
            _ => $"Found a failure after {Elapsed}; {passed}.",
        });
    }

    /// <summary>Prints the runs that an exhaustive search has passed from each start, the kinds of fault it has listed, and its
    /// conclusion.</summary>
    public void Print(ExhaustiveSearch search, FoundFailure? found)
    {
        // Starts omits the unwritten scenarios, so there may be nothing to report.
        if (search.Starts.Count == 0) return;
        PrintUnwritten(search.Unwritten);
        Print("");
        foreach (var starts in search.Starts.GroupBy(start => start.Scenario))
        {
            Print($"{starts.Key.Title} (part {starts.Key.Part}):");
            foreach (var start in starts)
            {
                // Passed counts the runs that passed, indexed by their number of faults. Skip the single run without faults.
                var runs = start.Passed.Index().Skip(1).Select(level => $"{level.Item:N0} with {Count(level.Index, "fault")}");
                // Step describes the situation. Points is the number of moments in it at which a fault can be injected.
                Print($"  {start.Step}");
                if (start.Passed.Count > 1) Print($"    {Count(start.Points, "point")}; runs that passed: {string.Join(", ", runs)}");
            }
        }

        Print("");
        // A choice is a fault at a point, as in "after the 2nd save of raft/1: crash raft/1 for 250 ms". Action is the text after the
        // colon. Drop the node's address too, so that each kind of fault is listed once.
        var faults = search.Choices.Select(choice => NodeAddress().Replace(new PlanStep(Number: 0, choice).Action, "the node"))
            .Distinct().Order(StringComparer.Ordinal);
        if (search.Choices.Count > 0)
            Print($"The faults, at most one at each point: {PlainText.Line(string.Join("; ", faults), most: 2000)}.");
        Print("A point is the arrival of a message, or the moment after an effect, such as a save. Repeated heartbeats are not points.");
        Print(Conclusion(search, found));
    }

    public void Print(string line) => console.Print(line);

    // search.Faults is the number of faults that the search had reached when it ended, or one above the maximum if it is complete. Only the
    // runs with fewer faults are fully covered. search.Runs and search.Passed count only the runs with exactly search.Faults faults.
    private string Conclusion(ExhaustiveSearch search, FoundFailure? found)
    {
        long runs = search.Starts.Sum(start => start.Passed.Take(search.Faults).Sum());
        string covered = search.Faults == 0
            ? ""
            : $"In these plans, with this seed's timeouts, none of the {runs:N0} runs with at most {search.Faults - 1} of these faults "
                + "breaks a rule. ";
        string next = Count(search.Faults, "fault");
        string run = search.Faults == 0 ? "A run without faults" : $"A run with {next}";
        if (found is { Result.Verdict: Verdict.Inconclusive }) return $"{covered}{run} could not be checked, so the search has stopped.";
        if (found is not null) return $"{covered}{run} fails.";
        if (search.IsComplete) return $"{covered}That took {Elapsed}, and is not a proof.";
        return search.Runs > ExhaustiveSearch.RunsMax
            ? $"{covered}There are {search.Runs:N0} runs with {next}, but the limit is {ExhaustiveSearch.RunsMax:N0}; choose one --scenario."
            : $"{covered}Of the {search.Runs:N0} runs with {next}, only {search.Passed:N0} were tried, and these passed.";
    }

    private void PrintUnwritten(IReadOnlyList<Scenario> scenarios)
    {
        // Needs is set for the scenarios of an optional part of the lab. Such a part gets a single line instead of one per scenario.
        var names = scenarios.Select(scenario =>
            scenario.Needs is null ? $"{scenario.Title} (part {scenario.Part})" : $"Part {scenario.Part}");
        foreach (string name in names.Distinct()) Print($"{name} was left out: its code is not written yet.");
    }

    // Matches an address such as "raft/0".
    [GeneratedRegex(@"[\w-]+/\d+", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex NodeAddress();
}
