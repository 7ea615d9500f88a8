using System.Reflection;
using System.Text;
using Labs.Grader.Authoring;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Testing;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Labs.Grader.Tests;

/// <summary>Declares the services of two labs, and runs their solutions and mutants on the suites that Labs makes from that.</summary>
/// <remarks>The gate runs a few trials. With a seed in <c>LABS_DECLARED</c>, as <c>.ci/long</c> sets it, all variants and all safety
/// mutants of the service's parts run.</remarks>
[TestFixture("kv-raft", "BC", "any-version-creates")]
[TestFixture("primary-backup", "B", "operations-done-again")]
[Category("Thorough")]
internal sealed class DeclaredLabTests(string lab, string parts, string easyMutant)
{
    private const int LinesMax = 60;
    private const int TrialsOfVariant = 2000;
    private const int TrialsOfMutant = 1000;

    // The share differs between seeds. This bound only shows that the moves still work.
    private const int DeadPercentMin = 75;

    private const string Usings = "global using System; global using System.Collections.Generic; global using Labs.Framework; global using Labs.Testing;";

    private static readonly LabCatalog Catalog = new(BuiltLab.RootFolder);
    private static readonly string Folder = Path.Combine(BuiltLab.RootFolder, "grader/tests/Labs.Grader.Tests/Authoring/Declared");
    private static readonly ulong? LongSeed = Environment.GetEnvironmentVariable("LABS_DECLARED") is { } seed ? Seeds.Parse(seed) : null;

    private BuiltSuite _own = null!;
    private Suite _declared = null!;
    private MutantBank _bank = null!;
    private IReadOnlyList<CompiledSubmission> _below = null!;

    private string Source => File.ReadAllText(Path.Combine(Folder, $"{lab}.cs.txt"));

    [OneTimeSetUp]
    public void Declare()
    {
        _own = Catalog.LoadSuite(lab);
        (_bank, _below) = (MutantBank.Open(Catalog, _own.Suite.Lab), LoadedSubmission.CompileBelow(_own, Catalog));
        Type[] framework = [typeof(Suite), typeof(Framework.INode), typeof(Simulation.World), typeof(Checking.Operation)];
        var compilation = CSharpCompilation.Create(
            $"Declared.{lab}",
            [CSharpSyntaxTree.ParseText(Usings),
                CSharpSyntaxTree.ParseText(Source, path: $"labs/{lab}/tests/Service.cs", encoding: Encoding.UTF8)],
            [
                .. Basic.Reference.Assemblies.Net100.References.All,
                .. framework.Select(type => type.Assembly.Location).Concat(_own.Files.Contracts)
                .Select(path => MetadataReference.CreateFromFile(path)),
            ],
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, nullableContextOptions: NullableContextOptions.Enable));
        using var image = new MemoryStream();
        Assert.That(compilation.Emit(image).Diagnostics.Where(one => one.Severity >= DiagnosticSeverity.Warning), Is.Empty);
        _declared = Suite.Load(Assembly.Load(image.ToArray()), Path.Combine(Folder, "ladder.json"));
    }

    [Test]
    public void A_short_declaration_passes_the_correct_solutions()
    {
        var variants = LongSeed is null ? [] : _bank.CorrectVariants();
        var failures = variants.Prepend(new Mutant("reference", "", "", [], _bank.Reference)).SelectMany(FailuresOf);

        Assert.That(Source.Count(letter => letter == '\n'), Is.AtMost(LinesMax));
        Assert.That(string.Join('\n', failures), Is.Empty);
    }

    [Test]
    public void Its_search_finds_most_safety_mutants()
    {
        var mutants = _bank.ReadMutants().Where(mutant => LongSeed is null ? mutant.Name == easyMutant : IsOfService(mutant)).ToList();

        var survivors = mutants.FindAll(Survives);

        int dead = mutants.Count - survivors.Count;
        TestContext.Out.WriteLine(
            $"{lab}: {dead} of {mutants.Count} die. Survivors: {string.Join(", ", survivors.Select(one => one.Name))}");
        Assert.That(100 * dead / mutants.Count, Is.AtLeast(DeadPercentMin));
    }

    private static IEnumerable<TrialResult> Unpassed(Scenario scenario, Subject subject, int trials) => Enumerable.Range(0, trials)
        .Select(trial => Seeds.Derive(LongSeed ?? 1, scenario.Name, trial))
        .Select(seed => TrialRunner.Run(scenario, subject, seed, new TrialOptions { Probing = Probing.Never }))
        .Where(result => result.Verdict != Verdict.Passed);

    private static void ShowProgress(string line)
    {
        if (LongSeed is not null)
            TestContext.Progress.WriteLine(line);
    }

    private int TrialsOf(Scenario scenario)
    {
        if (LongSeed is null)
            return 2;
        return scenario == _declared.Scenarios[^1] ? TrialsOfVariant : scenario.Trials;
    }

    private List<string> FailuresOf(Mutant solution)
    {
        var subject = Load(solution);
        List<string> failures =
        [
            .. from scenario in _declared.Scenarios
               from result in Unpassed(scenario, subject, TrialsOf(scenario)).Take(1)
               let reason = $"{result.Run.Failure?.Reason}{result.Run.Inconclusive}"
               select $"{solution.Name}, {scenario.Name}, {Seeds.Format(result.Seed)}: {reason}",
        ];
        ShowProgress(failures.Count == 0 ? $"{lab}: {solution.Name} passes." : string.Join('\n', failures));
        return failures;
    }

    private bool Survives(Mutant mutant)
    {
        bool dies = Unpassed(_declared.Scenarios[^1], Load(mutant), TrialsOfMutant).Any(result => result.Verdict == Verdict.Failed);
        ShowProgress($"{lab}: {mutant.Name} {(dies ? "dies" : "survives")}.");
        return !dies;
    }

    private bool IsOfService(Mutant mutant) =>
        mutant.Expect.Contains("safety") && _own.Suite.Find(mutant.ShownIn ?? "") is { } shown
            && parts.Contains(shown.Part, StringComparison.Ordinal);

    private Subject Load(Mutant solution) => Subject.Load(LoadedSubmission.Compile(_own, solution.Name, solution.Files, _below).Job.Images);
}
