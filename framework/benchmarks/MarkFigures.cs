using Labs.Grader;
using Labs.Grader.Authoring;
using Labs.Grader.Submissions;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Benchmarks;

/// <summary>Measures how often each kind of cause points at the code that a mutant has edited. <c>Ranking</c> gives the mark of a
/// report, and the line of an annotation, only to the kinds that do so in two of three reports.</summary>
/// <param name="catalog">The repository.</param>
/// <param name="printsReports">Whether to print each report, too.</param>
internal sealed class MarkFigures(LabCatalog catalog, bool printsReports)
{
    private const int TrialsMax = 6;
    private const int ShortReportRows = 40;

    // A mutant that loops or floods needs a worker process, which can be ended.
    private static readonly string[] Kinds = ["safety", "liveness", "budget", "exception"];

    /// <summary>Prints a line for the first failure of each drawn mutant, and then the figures of each kind.</summary>
    /// <param name="labs">The labs.</param>
    /// <param name="count">The number of mutants to draw in each lab.</param>
    /// <param name="key">The key that orders each lab's mutants.</param>
    /// <param name="skipped">The number of mutants to skip in that order, so that a second draw has none of the first.</param>
    public void Print(IEnumerable<string> labs, int count, string key, int skipped)
    {
        List<Finding> findings = [.. labs.SelectMany(lab => Measure(lab, count, key, skipped))];
        Console.WriteLine($"\n{"first cause",-18} reports  turn right  with a line  line right  earned");
        foreach (var kind in findings.GroupBy(finding => (finding.Kind, finding.Trust)).OrderBy(kind => kind.Key))
        {
            Console.WriteLine($"{kind.Key.Kind?.ToString() ?? "none",-18} {kind.Count(),7}"
                + $" {kind.Count(one => one.IsTurnRight),11} {kind.Count(one => one.IsLineRight is not null),12}"
                + $" {kind.Count(one => one.IsLineRight == true),11}  {kind.Key.Trust}");
        }

        var marked = findings.FindAll(finding => finding.Trust >= Trust.Turn);
        var annotated = findings.FindAll(finding => finding is { Trust: Trust.Line, IsLineRight: not null });
        int fitting = findings.Count(one => one.Rows <= ShortReportRows);
        Console.WriteLine($"\n{findings.Count} reports, of which {fitting} fit {ShortReportRows} rows.");
        Console.WriteLine($"{marked.Count} have the mark, and its turn is right in {marked.Count(one => one.IsTurnRight)}.");
        var restarts = marked.FindAll(finding => finding.IsRestart);
        Console.WriteLine($"{restarts.Count} of these marks are on a restart, which is right in {restarts.Count(one => one.IsTurnRight)}.");
        int inMember = annotated.Count(one => one.IsLineRight == true);
        Console.WriteLine($"{annotated.Count} have an annotation at a line, and that is right in {inMember}.");
    }

    private static bool IsTurnRight(FailureScene scene, Evidence cause, HashSet<(string Node, TimeSpan At)> editedTurns)
    {
        // No code runs in a lost message. The run shows that the failure depends on this fault.
        if (cause.Kind == FactKind.LostRequest)
            return true;
        var times = cause.Input?.Event == EventKind.Start ? TimesBehindRestart(scene, cause) : [cause.At];
        return times.Any(time => editedTurns.Contains((cause.Node, time)));
    }

    // Correct code loses values in a crash, too. So a restart points at the bug only if the edited code has had a say in what survives: it
    // ran in the restart itself, in the turn that last set one of the row's values, or in the last turn that saved after that.
    private static List<TimeSpan> TimesBehindRestart(FailureScene scene, Evidence restart)
    {
        var atCrash = scene.Fields.StateAt(restart.Node, scene.Index.Find(restart.Input!.Id - 1) ?? restart.Input);
        var setters = restart.FieldPaths.Select(atCrash.LastChangeOf).Where(stepIndex => stepIndex >= 0);
        List<TimeSpan> times = [.. setters.Select(stepIndex => scene.Fields.Steps[stepIndex].At)];
        var earlier = scene.Index.Events.Where(happened => happened.Node == restart.Node && happened.Id < restart.Input.Id);
        var save = earlier.LastOrDefault(happened => happened.Event == EventKind.Save);
        if (save is not null && times.Exists(time => time <= save.At))
            times.Add(save.At);
        return [restart.At, .. times];
    }

    private IEnumerable<Finding> Measure(string lab, int count, string key, int skipped)
    {
        var suite = catalog.LoadSuite(lab);
        var bank = MutantBank.Open(catalog, suite.Suite.Lab);
        // The trials of a search are costly, and so are those on a real Raft.
        List<Mutant> staged =
            [.. bank.ReadMutants()
                .Where(mutant => mutant.ShownIn is { } name && !Scenario.IsSearchName(name) && mutant.Expect.All(Kinds.Contains))];
        var compiler = new MutantCompiler(suite, catalog, checksBans: false, suite.Suite.Lab.Models);
        foreach (var mutant in MutantSample.Pick(staged, skipped + count, key).Except(MutantSample.Pick(staged, skipped, key)))
        {
            Console.Write($"{lab} {mutant.Name}: ");
            if (Measure(suite.Suite, compiler, bank, mutant) is { } finding)
                yield return finding;
            else
                Console.WriteLine($"no failure in {TrialsMax} trials");
        }
    }

    private Finding? Measure(Suite suite, MutantCompiler compiler, MutantBank bank, Mutant mutant)
    {
        // Few students write the optional probe.
        List<SourceFile> files = [.. mutant.Files.Where(file => !file.Path.EndsWith(".Probe.cs", StringComparison.Ordinal))];
        var edited = new EditedCode(bank.Reference, files);
        var subject = compiler.Load(mutant with { Files = edited.WatchedFiles() });
        if (suite.Find(mutant.ShownIn!) is not { } scenario)
            return null;
        var trials = Enumerable.Range(1, TrialsMax).Select(seed => TrialRunner.Run(scenario, subject, (ulong)seed));
        if (trials.FirstOrDefault(trial => trial.Verdict == Verdict.Failed) is not { } failed)
            return null;

        var options = new TrialOptions { KeepTrace = true, KeepFields = true };
        var (traced, turns) = EditedCode.Watch(() => TrialRunner.Run(scenario, subject, failed.Seed, options));
        var report = InTerminal(suite.Lab.Name, files).Adapt(scenario, FailureReport.Of(scenario, traced));
        var lines = new ReportLayout(report with { Count = "1 of 1 trials failed", Picture = $".labs/{scenario.Name}.html" }).Lines();
        var finding = Judge(report, edited, turns) with { Rows = ReportLine.CountRows(lines) };
        string kind = (finding.Kind?.ToString() ?? "none") + (finding.IsRestart ? " at a restart" : "");
        Console.WriteLine($"{kind}, turn {finding.IsTurnRight}, line {finding.IsLineRight}, {finding.Rows} rows");
        if (printsReports)
            Console.WriteLine($"{mutant.Title}\n{string.Join('\n', lines)}\n");
        return finding;
    }

    private static ReportDestination InTerminal(string lab, List<SourceFile> files) => new(lab)
    {
        PathFor = SourcePaths.InRepository,
        SourceTextOf = place => files.Find(file => Path.GetFileName(file.Path) == Path.GetFileName(place.File))
            ?.Text().Split('\n').ElementAtOrDefault(place.Line - 1),
        CommandsFor = (scenario, report) => [$"./lab replay {lab} --scenario {scenario.Name} --seed {Seeds.Format(report.Seed)}"],
    };

    private static Finding Judge(FailureReport report, EditedCode edited, HashSet<(string Node, TimeSpan At)> turns)
    {
        var diagnosis = report.Diagnosis!;
        var finding = new Finding(diagnosis.Cause?.Kind);
        if (diagnosis.Cause is not { } cause)
            return finding;
        var line = new CodeQuote(report.PathFor, report.TextOf).LineOf(cause);
        return finding with
        {
            IsTurnRight = IsTurnRight(diagnosis.Scene, cause, turns),
            IsRestart = cause.Input?.Event == EventKind.Start,
            IsLineRight = line is null ? null : edited.Has(line),
            Trust = Ranking.TrustIn(cause),
        };
    }

    private sealed record Finding(FactKind? Kind)
    {
        public bool IsTurnRight { get; init; }

        public bool IsRestart { get; init; }

        public bool? IsLineRight { get; init; }

        public Trust Trust { get; init; }

        public int Rows { get; init; }
    }
}
