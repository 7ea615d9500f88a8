using System.CommandLine;
using Labs.Grader.Grading;
using Labs.Grader.Terminal;
using Labs.Simulation;
using Labs.Testing;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Commands;

/// <summary><c>labs search LAB</c>: looks for a bug for longer than a grade does, and explains the first one.</summary>
internal sealed class SearchCommand(CommandContext context)
    : LabsCommand(context, "search", "Looks for a bug with new seeds, for as long as you like, and shrinks the first failure.")
{
    private const int FaultsMax = 9;

    private static readonly TimeSpan DefaultTime = TimeSpan.FromMinutes(5);

    private readonly Option<string?> _part = Inputs.Part();
    private readonly Option<string[]> _scenario = Inputs.ScenarioPatterns();
    private readonly Option<TimeSpan?> _time = Inputs.Duration(
        "--time", "The time to search, such as 90s, 20m or 8h (default: 5m; with --exhaustive, until it is done)", hoursMax: 7 * 24);

    private readonly Option<int?> _exhaustive = Inputs.Count(
        "--exhaustive",
        "Don't search at random. Instead, take a few short, fixed runs, and try every way to add up to N faults to them",
        FaultsMax);

    private readonly Option<ulong?> _seed = Inputs.Seed("The base seed (default: a new one; with --exhaustive, the lab's)");
    private readonly Option<int?> _jobs = Inputs.Jobs();

    protected override Symbol[] Symbols =>
        [LabArgument, _part, _scenario, _time, _exhaustive, _seed, SubmissionOption, ReferenceOption, ModelOption, _jobs];

    protected override int Run(ParseResult parsed)
    {
        var suite = OpenLab(parsed);
        var scenarios = Choose(suite.Suite, parsed);
        var submission = LoadedSubmission.Load(suite, ChoiceOf(parsed), Context.Cancel);
        int jobs = Inputs.JobsIn(parsed, _jobs);
        var (found, isDecided) = Search(parsed, submission, scenarios, jobs);
        if (found is null) Context.Cancel.ThrowIfCancellationRequested();
        if (found is null) return isDecided ? ExitStatus.Passed : ExitStatus.Undecided;

        var graded = FailureReport.WithoutEvents(found.Scenario, found.Result);
        var shown = graded is { CanShrink: true, IsUnwritten: false }
            ? Shrink(submission, found, jobs)
            : ShownFailure.Of(found.Scenario, graded, replay: null, submission.InTerminal(Catalog), new RunOrigin(found.Attempt));
        shown.Keep(shown.Draw());
        Screen.Open(Context).Print(shown.Lines(FailureOverview.StartHere));
        return ExitStatus.PointsLost;
    }

    private List<Scenario> Choose(Suite suite, ParseResult parsed)
    {
        List<Scenario> chosen =
            [.. ScenarioChoice.Choose(suite, parsed.GetValue(_part), parsed.GetValue(_scenario)).Where(one => one.IsSearch)];
        if (chosen.Count > 0) return chosen;
        string[] searches = [.. suite.Scenarios.Where(one => one.IsSearch).Select(one => $"{one.Name} (part {one.Part})")];
        throw new InputException(searches.Length == 0
            ? $"{suite.Lab.Name} has no search; for other seeds, use: labs grade {suite.Lab.Name} --seed random"
            : $"none of these scenarios is a search; {suite.Lab.Name} has {string.Join(", ", searches)}");
    }

    private (FoundFailure? Found, bool IsDecided) Search(
        ParseResult parsed, LoadedSubmission submission, List<Scenario> scenarios, int jobs)
    {
        var (lab, faults) = (submission.Replay.Lab, parsed.GetValue(_exhaustive));
        ulong seed = parsed.GetValue(_seed) ?? (faults is null ? Seeds.Parse("random") : Seeds.OfLab(lab));
        var time = parsed.GetValue(_time) ?? (faults is null ? DefaultTime : Timeout.InfiniteTimeSpan);
        var report = new SearchReport(Screen.Open(Context));
        report.Print($"Searching {submission.Name} for {lab}: {Count(scenarios.Count, "scenario")}, "
            + (faults is { } most ? $"every run with at most {Count(most, "fault")}" : $"for {time.TotalSeconds:N0} s")
            + $", seed {Seeds.Format(seed)}, {Count(jobs, "trial")} at a time. Ctrl-C stops it.");
        using var end = CancellationTokenSource.CreateLinkedTokenSource(Context.Cancel);
        end.CancelAfter(time);
        using var workers = new SearchWorkers(submission.Job, jobs, isLong: time > DefaultTime || faults > 2, end.Token);
        if (faults is null)
        {
            var random = new RandomSearch(scenarios, seed);
            var failure = report.Watch(() => $"no failure in {random.Passed:N0} trials", progressed => random.Run(workers, progressed));
            report.Print(random, failure);
            return (failure, random.Passed > 0);
        }

        var all = new ExhaustiveSearch(scenarios, faults.Value, seed);
        var found = report.Watch(
            () => $"{all.Passed:N0} of {all.Runs:N0} runs with {Count(all.Faults, "fault")}", progressed => all.Run(workers, progressed));
        if (found is null && all.Starts.Count == 0 && !workers.HasEnded)
            throw new InputException($"these scenarios of {lab} have no fixed plan for an exhaustive search; leave out --exhaustive");
        report.Print(all, found);
        return (found, all.IsComplete);
    }

    private ShownFailure Shrink(LoadedSubmission submission, FoundFailure found, int jobs)
    {
        var report = new ShrinkReport(Screen.Open(Context)) { ShowsEvidence = false };
        var session = new ShrinkSession(Catalog, submission, found.Scenario, report);
        var shrunk = session.Shrink(found.Attempt, jobs, TimeLimits.Shrink, Context.Cancel);
        return session.PrintAndSave(shrunk, session.Files.DefaultPath(shrunk.Shrinker.Best.Attempt.Seed));
    }
}
