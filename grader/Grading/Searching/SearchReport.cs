using System.Diagnostics;
using System.Text.RegularExpressions;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;
using Spectre.Console;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Grading;

/// <summary>Prints the progress of a search, and what it has covered.</summary>
internal sealed partial class SearchReport(IAnsiConsole console)
{
    private static readonly TimeSpan StatusPeriod = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LinePeriod = TimeSpan.FromSeconds(15);

    private readonly Stopwatch _watch = Stopwatch.StartNew();

    private string Elapsed => $"{_watch.Elapsed.TotalSeconds:N0} s";

    /// <summary>Shows the progress of a search: in one changing line on a terminal, and in a line now and then anywhere else.</summary>
    /// <param name="progress">Describes the progress.</param>
    /// <param name="search">The search, which gets the action to call after each trial.</param>
    public FoundFailure? Watch(Func<string> progress, Func<Action, FoundFailure?> search)
    {
        var shown = TimeSpan.Zero;
        return console.Profile.Capabilities.Interactive
            ? console.Status().Start("Starting workers", status => search(() => Every(StatusPeriod, text => status.Status = text)))
            : search(() => Every(LinePeriod, Print));

        void Every(TimeSpan period, Action<string> show)
        {
            if (_watch.Elapsed - shown < period) return;
            shown = _watch.Elapsed;
            show($"{Elapsed}: {progress()}");
        }
    }

    /// <summary>Prints how far a random search came.</summary>
    public void Print(RandomSearch search, FoundFailure? found)
    {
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

    /// <summary>Prints what an exhaustive search has covered.</summary>
    public void Print(ExhaustiveSearch search, FoundFailure? found)
    {
        if (search.Starts.Count == 0) return;
        PrintUnwritten(search.Unwritten);
        Print("");
        foreach (var starts in search.Starts.GroupBy(start => start.Scenario))
        {
            Print($"{starts.Key.Title} (part {starts.Key.Part}):");
            foreach (var start in starts)
            {
                var runs = start.Passed.Index().Skip(1).Select(level => $"{level.Item:N0} with {Count(level.Index, "fault")}");
                Print($"  {start.Step}");
                if (start.Passed.Count > 1) Print($"    {Count(start.Points, "point")}; runs that passed: {string.Join(", ", runs)}");
            }
        }

        Print("");
        var faults = search.Choices.Select(choice => Address().Replace(new PlanStep(0, choice).Action, "the node"))
            .Distinct().Order(StringComparer.Ordinal);
        if (search.Choices.Count > 0) Print($"The faults, at most one at each point: {PlainText.Line(string.Join("; ", faults), 2000)}.");
        Print("A point is the arrival of a message, or the moment after an effect, such as a save. Repeated heartbeats are not points.");
        Print(Covered(search, found));
    }

    public void Print(string line) => console.Print(line);

    private string Covered(ExhaustiveSearch search, FoundFailure? found)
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
        var names = scenarios.Select(one => one.Needs is null ? $"{one.Title} (part {one.Part})" : $"Part {one.Part}");
        foreach (string name in names.Distinct()) Print($"{name} was left out: its code is not written yet.");
    }

    [GeneratedRegex(@"[\w-]+/\d+", RegexOptions.None, matchTimeoutMilliseconds: 60_000)]
    private static partial Regex Address();
}
