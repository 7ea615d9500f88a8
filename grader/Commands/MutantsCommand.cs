using System.CommandLine;
using Labs.Grader.Authoring;
using Labs.Grader.Files;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Implements <c>labs mutants LAB</c>, with which a lab's author tests the lab's test suite by running it on solutions whose
/// correct grade is known (mutation testing).</summary>
/// <remarks>
/// <para>The type <see cref="Mutant"/> represents all these kinds of solution, even the correct ones:</para>
/// <list type="bullet">
/// <item>A <i>mutant</i> is the reference solution with a deliberate bug. It must lose points, and is then <i>dead</i>.</item>
/// <item>A <i>variant</i> is another correct solution, and must pass.</item>
/// <item>A <i>stub</i> skips the work of one part of the lab (A, B, ...), and must lose the points for that work.</item>
/// <item>A solution that does next to nothing must get no points.</item>
/// </list>
/// <para>Most are files with edits of the reference solution, below a header that says which result is expected. <see cref="MutantBank"/>
/// loads them, this class selects among them, and <see cref="MutantsRun"/> runs the selection and judges the results.</para>
/// </remarks>
internal sealed class MutantsCommand(CommandContext context)
    : LabsCommand(context, "mutants", "Tests a suite: runs it on mutants, which are wrong solutions that it must detect.")
{
    private const int TrialsMax = 100_000;
    private const int BestMax = 1024;

    private readonly Argument<string> _labs = Inputs.Lab(context, "; or several names, separated by commas");
    private readonly Option<string?> _mutant = Inputs.Value(
        "--mutant", "NAME|FILE", "Run only this mutant, or this stub (a solution that skips the work of one part)");
    private readonly Option<bool> _generated = Inputs.Flag(
        "--generated", "Use mutants that are generated from the reference; each runs only until it fails");

    private readonly Option<bool> _variants = Inputs.Flag(
        "--variants",
        "Run the lab's other solutions instead of its mutants. Correct solutions (variants) must not fail a trial. Solutions that do "
        + "nothing must get no points. Solutions that skip a part (stubs) must lose their points for it");

    private readonly Option<int?> _sample = Inputs.Count(
        "--sample", "Run only this many mutants of each lab; for the others, check only that their edits apply", TrialsMax);

    private readonly Option<string?> _sampleKey = Inputs.Value(
        "--sample-key", "TEXT", "A text that decides which mutants are in the sample, such as a commit's hash");

    private readonly Option<bool> _untilDead = Inputs.Flag(
        "--until-dead", "Run each mutant only until it loses points, beginning with the scenario that its file names");

    private readonly Option<string?> _expect = Inputs.Value(
        "--expect", "KIND", "Only mutants whose file expects this kind of failure, such as safety");

    private readonly Option<string?> _part = Inputs.Part();
    private readonly Option<string[]> _scenario = Inputs.ScenarioPatterns();
    private readonly Option<int?> _trials = Inputs.Count(
        "--trials", "The number of trials for each scenario (default: the number in lab.json)", TrialsMax);

    private readonly Option<int?> _best = Inputs.Count(
        "--best",
        $"To save time, run {MutantPlan.FirstTrials} trials of each scenario, and then continue only the N scenarios in which the mutant "
        + "has failed most often",
        BestMax);

    private readonly Option<ulong?> _seed = Inputs.Seed("The base seed, from which the seeds of all trials are derived; 'random' picks one");
    private readonly Option<int?> _jobs = Inputs.Jobs();
    private readonly Option<TimeSpan?> _timeLimit = Inputs.TimeLimit("The processor time that a trial may use", TimeLimits.Trial);
    private readonly Option<string?> _json = Inputs.Value(
        "--json", "FILE",
        $"Write to this file which scenarios detect each mutant (the kill matrix), in the schema {KillMatrixFile.Schema}");
    private readonly Option<string?> _write = Inputs.Value(
        "--write", "DIR", "Write each mutant to this folder as a submission for grade and replay, and run nothing");

    private readonly Option<bool> _quiet = Inputs.Quiet();

    private enum Mode
    {
        // The mutants that the lab's author has written, which must all lose points.
        Mutants,

        // Small, automatically generated edits of the reference solution, which must also lose points.
        Generated,

        // The variants, the stubs and the solutions that do nothing; or a single stub named by --mutant. Each kind has its own expected
        // result.
        Variants,
    }

    protected override Symbol[] Symbols =>
    [
        _labs, _mutant, _generated, _variants, _part, _scenario, _trials, _best, _seed, _jobs, _timeLimit, _json, _write, _quiet, _sample,
        _sampleKey, _untilDead, _expect, ModelOption,
    ];

    protected override int Run(ParseResult parsed)
    {
        RefuseTogether(parsed, _generated, _variants, _mutant, _expect);
        RefuseTogether(parsed, _untilDead, _variants);
        RefuseTogether(parsed, _untilDead, _best);
        if (parsed.GetValue(_sampleKey) is not null && parsed.GetValue(_sample) is null)
            throw new InputException($"{_sampleKey.Name} needs {_sample.Name} N");
        string[] labs = parsed.GetRequiredValue(_labs).Split(',');
        if (labs.Length > 1 && Inputs.FirstGiven(parsed, _mutant, _json, _write) is { } singleLabOption)
            throw new InputException($"{singleLabOption.Name} works with only one lab; run the command for each");
        // This only checks that the file can be written, before any trial runs.
        OutputOf(parsed, _json);
        List<BuiltSuite> suites = [.. labs.Select(Catalog.LoadSuite)];
        // A failure in one lab doesn't stop the others.
        var results = suites.ConvertAll(suite => RunLab(parsed, suite));
        return results.TrueForAll(passes => passes) ? ExitStatus.Passed : ExitStatus.PointsLost;
    }

    // Throws if more than one of these options was given.
    private static void RefuseTogether(ParseResult parsed, params Option[] options)
    {
        if (options.Where(option => Inputs.FirstGiven(parsed, option) is not null).ToList() is [var first, var second, ..])
            throw new InputException($"{first.Name} and {second.Name} can't be combined; use one of them");
    }

    // Returns whether the suite judged all solutions as expected. With --write, the solutions are only written to files, which counts as a
    // pass.
    private bool RunLab(ParseResult parsed, BuiltSuite suite)
    {
        var mode = ModeOf(parsed);
        var bank = MutantBank.Open(Catalog, suite.Suite.Lab);
        var folder = PathOf(parsed, _write);
        var report = new MutantsReport(Screen.Open(Context), areVariants: mode == Mode.Variants, parsed.GetValue(_quiet));
        var selected = Select(parsed, suite.Suite, bank, report, isWriteOnly: folder is not null);
        if (folder is not null)
        {
            Write(selected, folder, mode);
            return true;
        }

        var plan = PlanTrials(parsed, suite.Suite, stopsAtDeath: mode == Mode.Generated || parsed.GetValue(_untilDead));
        var tested = WithoutUntestedStubs(selected, suite.Suite, plan, report);
        var run = new MutantsRun(Catalog, suite, plan, report, Context.Cancel)
        {
            // The earlier labs whose code the suite replaces with its own fakes: those named by --with-model, or else the lab's default.
            Models = ModelChoice.Choose(suite.Suite.Lab, Inputs.ModelsIn(parsed, ModelOption), withReference: []),
            Jobs = Inputs.JobsIn(parsed, _jobs),
            Limits = new WorkerLimits(parsed.GetValue(_timeLimit) ?? WorkerLimits.DefaultTime, WorkerLimits.DefaultMemory),
            MatrixFile = PathOf(parsed, _json),
        };
        // Given allVariants, the run warns about each part that has no stub. That warning would be wrong for a sample or a single stub.
        bool hasAllVariants = parsed.GetValue(_variants) && parsed.GetValue(_sample) is null;
        return mode switch
        {
            Mode.Variants => run.TestVariants(tested, allVariants: hasAllVariants ? selected : null),
            Mode.Generated => run.TestGenerated(tested, bank, listsIdleScenarios: !parsed.GetValue(_untilDead)),
            _ => run.TestMutants(tested, bank),
        };
    }

    private Mode ModeOf(ParseResult parsed)
    {
        if (parsed.GetValue(_generated)) return Mode.Generated;
        bool areVariants = parsed.GetValue(_variants) || (PathOf(parsed, _mutant) is { } named && MutantBank.IsStub(named));
        return areVariants ? Mode.Variants : Mode.Mutants;
    }

    // Loads the solutions that the options name, and filters them. isWriteOnly means that --write was given, so nothing will run.
    // Keep the order of the filters. WithoutKnownSurvivors needs all generated mutants. The sample is taken last, so that these filters
    // don't make it smaller than requested.
    private IReadOnlyList<Mutant> Select(ParseResult parsed, Suite suite, MutantBank bank, MutantsReport report, bool isWriteOnly)
    {
        var all = Load(parsed, bank, isWriteOnly);
        foreach (string warning in all.SelectMany(mutant => mutant.Warnings)) Context.Error.WriteLine($"Warning: {warning}");
        IReadOnlyList<Mutant> ofKeptParts = [.. all.Where(mutant => !IsStubOfDroppedPart(mutant, suite))];
        var worthRunning = parsed.GetValue(_generated) && !isWriteOnly ? WithoutKnownSurvivors(bank, ofKeptParts, report) : ofKeptParts;
        var matching = parsed.GetValue(_expect) is { } kind ? Expecting(worthRunning, kind) : worthRunning;
        return parsed.GetValue(_sample) is { } count ? MutantSample.Pick(matching, count, parsed.GetValue(_sampleKey) ?? "") : matching;
    }

    // Says which scenarios and trials to run on each solution. With stopsAtDeath, each mutant runs only until it has lost points.
    private MutantPlan PlanTrials(ParseResult parsed, Suite suite, bool stopsAtDeath) => new(
        ScenarioChoice.Choose(suite, parsed.GetValue(_part), parsed.GetValue(_scenario)),
        parsed.GetValue(_seed) ?? Seeds.OfLab(suite.Lab.Name),
        parsed.GetValue(_trials),
        stopsAtDeath,
        parsed.GetValue(_best));

    private IReadOnlyList<Mutant> Load(ParseResult parsed, MutantBank bank, bool isWriteOnly)
    {
        if (parsed.GetValue(_generated)) return GeneratedMutants.Generate(bank.Reference);
        if (parsed.GetValue(_variants)) return bank.VariantsOfAllKinds();
        if (PathOf(parsed, _mutant) is not { } nameOrFile) return bank.ReadMutants();
        // With --write, --mutant also accepts the file of a variant or of an attack (a solution that tries to cheat the grader), so that
        // these can be written out and graded like a student's submission.
        return [isWriteOnly && MutantBank.IsSubmission(nameOrFile) ? bank.LoadAttackOrVariant(nameOrFile) : bank.Find(nameOrFile)];
    }

    // A course can drop a part of a lab. That part's scenarios are then gone, and nothing could detect its stubs.
    private static bool IsStubOfDroppedPart(Mutant mutant, Suite suite) =>
        mutant.Stub is { } stub && suite.DroppedParts.Contains(stub.Part);

    // A stub's header says which scenarios it must fail (MustLose), and --part or --scenario may exclude them all. Such a stub is left out,
    // because running it would prove nothing.
    private static List<Mutant> WithoutUntestedStubs(IReadOnlyList<Mutant> mutants, Suite suite, MutantPlan plan, MutantsReport report)
    {
        string[] chosen = [.. plan.Scenarios.Select(scenario => scenario.Name)];
        var tested = mutants.Where(mutant => mutant.Stub is not { } stub || stub.DemandsIn(suite).MustLose.Overlaps(chosen)).ToList();
        int untested = mutants.Count - tested.Count;
        if (untested == 0) return tested;
        if (tested.Count == 0)
            throw new InputException($"{mutants[0].Name} need not lose any of the chosen scenarios; choose one that its header names");
        report.PrintUnchecked($"{Quantity.Count(untested, "stub")} that need not lose any of the chosen scenarios");
        return tested;
    }

    private static List<Mutant> Expecting(IReadOnlyList<Mutant> mutants, string kind) =>
        mutants.Where(mutant => mutant.Expect.Contains(kind)).ToList() is { Count: > 0 } chosen
            ? chosen
            : throw new InputException($"no mutant expects '{kind}'; {DidYouMean.Hint(kind, mutants.SelectMany(mutant => mutant.Expect).Distinct())}");

    // A known survivor is a generated mutant that the suite doesn't detect, and that the lab's author has accepted. One file lists those
    // that are still correct programs, and another lists the known gaps of the suite.
    private static IReadOnlyList<Mutant> WithoutKnownSurvivors(MutantBank bank, IReadOnlyList<Mutant> mutants, MutantsReport report)
    {
        List<Mutant> skipped = [];
        foreach (var list in SurvivorList.All)
        {
            // Find throws if the file names a mutant that is not in "mutants", because it takes that entry to be stale.
            var listed = list.Find(bank.Folder, mutants);
            skipped.AddRange(listed);
            if (listed.Count > 0) report.PrintSkipped(list, listed.Count);
        }

        return [.. mutants.Except(skipped)];
    }

    private void Write(IReadOnlyList<Mutant> mutants, UserPath folder, Mode mode)
    {
        // The name of a generated mutant is a line of code, which can't be a folder's name.
        string[] names = [.. mutants.Select((mutant, i) => mode == Mode.Generated ? $"{i:0000}" : mutant.Name)];
        SourceFile[] files = [.. mutants.SelectMany((mutant, i) => mutant.Files.Select(file => file.UnderFolder(names[i])))];
        var owned = OwnedFolder.Shared(folder, _write.Name, list: "mutants");
        owned.CheckRoomFor(files);
        // A source that a mutant no longer has must go. But the folder may have other mutants, and mutants of two labs may share a name.
        var rewritten = files.Select(file => MutantAndLabOf(file.Path)).ToHashSet();
        owned.Write(files, replaces: path => rewritten.Contains(MutantAndLabOf(path)));
        foreach (var (name, mutant) in names.Zip(mutants)) Context.Print($"{folder.Combine(name)}: {mutant.Name}");

        static string MutantAndLabOf(string path) => string.Join('/', path.Split('/').Take(2));
    }
}
