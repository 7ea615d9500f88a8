using System.CommandLine;
using Labs.Grader.Grading;
using Labs.Grader.Terminal;
using Labs.Simulation;
using Labs.Testing;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Commands;

/// <summary>Implements <c>labs search LAB</c>, which looks for bugs that are too rare to show up in a grade, and explains the first
/// failure.</summary>
/// <remarks>
/// <para>The command runs only the scenarios that choose their operations and faults at random (<c>Scenario.IsSearch</c>). By default, it
/// tries new seeds until the time is up. With <c>--exhaustive N</c>, it instead takes a few short, fixed runs, and tries every way to add
/// up to N faults to them.</para>
/// <para>The first failure is then <i>shrunk</i>: repeated with fewer and fewer faults and steps, until it needs all that remain.</para>
/// </remarks>
internal sealed class SearchCommand(CommandContext context)
    : LabsCommand(context, "search", "Looks for a bug with new seeds, for as long as you like, and shrinks the first failure.")
{
    // The largest N for --exhaustive. The number of runs grows exponentially with N.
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
        var scenarios = ChooseSearches(suite.Suite, parsed);
        // Compile the code that --submission, --with-reference and --with-model select.
        var submission = LoadedSubmission.Load(suite, ChoiceOf(parsed), Context.Cancel);
        int jobs = Inputs.JobsIn(parsed, _jobs);
        var (found, isDecided) = Search(parsed, submission, scenarios, jobs);
        // Ctrl-C ends a search without an exception, so report it here.
        if (found is null) Context.Cancel.ThrowIfCancellationRequested();
        if (found is null) return isDecided ? ExitStatus.Passed : ExitStatus.Undecided;

        var plainReport = FailureReport.WithoutEvents(found.Scenario, found.Result);
        // A hang or an inconclusive trial, for example, can't be shrunk. IsUnwritten means that the student has not written the needed code
        // yet. In both cases, show the plain report without another run.
        var shown = plainReport is { CanShrink: true, IsUnwritten: false }
            ? Shrink(submission, found, jobs)
            : ShownFailure.Of(found.Scenario, plainReport, replay: null, submission.InTerminal(Catalog), new RunOrigin(found.Attempt));
        // Write the HTML diagram of the run, and save the trial as the "last failure", which replay and shrink use by default.
        shown.SaveForDebugger(shown.SavePicture());
        Screen.Open(Context).Print(shown.Lines(prefix: FailureOverview.StartHere));
        return ExitStatus.PointsLost;
    }

    private List<Scenario> ChooseSearches(Suite suite, ParseResult parsed)
    {
        List<Scenario> chosen =
            [.. ScenarioChoice.Choose(suite, parsed.GetValue(_part), parsed.GetValue(_scenario)).Where(one => one.IsSearch)];
        if (chosen.Count > 0) return chosen;
        string[] searches = [.. suite.Scenarios.Where(one => one.IsSearch).Select(one => $"{one.Name} (part {one.Part})")];
        throw new InputException(searches.Length == 0
            ? $"{suite.Lab.Name} has no search; for other seeds, use: labs grade {suite.Lab.Name} --seed random"
            : $"none of these scenarios is a search; {suite.Lab.Name} has {string.Join(", ", searches)}");
    }

    // Found is the failed or inconclusive trial that ended the search. If it is null, IsDecided says whether that counts as a pass: a
    // random search needs at least one passed trial, and an exhaustive search must have tried everything.
    private (FoundFailure? Found, bool IsDecided) Search(
        ParseResult parsed, LoadedSubmission submission, List<Scenario> scenarios, int jobs)
    {
        // maxFaults is null for a random search.
        var (lab, maxFaults) = (submission.Commands.Lab, parsed.GetValue(_exhaustive));
        // OfLab depends only on the lab's name, so an exhaustive search tries the same runs each time.
        ulong seed = parsed.GetValue(_seed) ?? (maxFaults is null ? Seeds.Parse("random") : Seeds.OfLab(lab));
        var time = parsed.GetValue(_time) ?? (maxFaults is null ? DefaultTime : Timeout.InfiniteTimeSpan);
        var report = new SearchReport(Screen.Open(Context));
        report.Print($"Searching {submission.Name} for {lab}: {Count(scenarios.Count, "scenario")}, "
            + (maxFaults is { } most ? $"every run with at most {Count(most, "fault")}" : $"for {time.TotalSeconds:N0} s")
            + $", seed {Seeds.Format(seed)}, {Count(jobs, "trial")} at a time. Ctrl-C stops it.");
        using var end = CancellationTokenSource.CreateLinkedTokenSource(Context.Cancel);
        end.CancelAfter(time);
        // isLong selects worker processes that start more slowly but run faster, which pays only in a long search.
        using var workers = new SearchWorkers(submission.Job, jobs, isLong: time > DefaultTime || maxFaults > 2, end.Token);
        if (maxFaults is null)
        {
            var random = new RandomSearch(scenarios, seed);
            var failure =
                report.RunWithProgress(() => $"no failure in {random.Passed:N0} trials", progressed => random.Run(workers, progressed));
            report.Print(random, failure);
            return (failure, random.Passed > 0);
        }

        // All runs with one fault come before those with two, and so on. Faults, Runs and Passed describe the current level.
        var exhaustive = new ExhaustiveSearch(scenarios, maxFaults.Value, seed);
        var found = report.RunWithProgress(
            () => $"{exhaustive.Passed:N0} of {exhaustive.Runs:N0} runs with {Count(exhaustive.Faults, "fault")}",
            progressed => exhaustive.Run(workers, progressed));
        // Starts are the fixed runs to which the faults are added. An empty list is an error, unless the search was stopped early by the
        // time limit or Ctrl-C (HasEnded).
        if (found is null && exhaustive.Starts.Count == 0 && !workers.HasEnded)
            throw new InputException($"these scenarios of {lab} have no fixed plan for an exhaustive search; leave out --exhaustive");
        report.Print(exhaustive, found);
        return (found, exhaustive.IsComplete);
    }

    // Prints the steps of the smallest run that still fails, saves that run for "labs replay", and returns its report.
    private ShownFailure Shrink(LoadedSubmission submission, FoundFailure found, int jobs)
    {
        // Run prints the whole failure report afterwards, so don't print its evidence here too.
        var report = new ShrinkReport(Screen.Open(Context)) { ShowsEvidence = false };
        var session = new ShrinkSession(Catalog, submission, found.Scenario, report);
        var shrunk = session.Shrink(found.Attempt, jobs, TimeLimits.Shrink, Context.Cancel);
        return session.PrintAndSave(shrunk, session.Files.DefaultPath(shrunk.Shrinker.Best.Attempt.Seed));
    }
}
