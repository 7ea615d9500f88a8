using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;
using Spectre.Console;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Authoring;

/// <summary>Prints a kill matrix: first the progress, then the matrix and the surviving mutants.</summary>
/// <param name="areVariants">Whether the solutions are variants, vacuous solutions and stubs.</param>
/// <param name="isQuiet">Whether to print only the summary, and what is wrong or was not checked.</param>
internal sealed class MutantsReport(IAnsiConsole console, bool areVariants, bool isQuiet)
{
    private const int DefectsListedMax = 3;

    private readonly SortedDictionary<int, MutantResult> _early = [];
    private readonly Lock _lock = new();
    private int _next;
    private ProgressTask? _progress;

    /// <summary>Prints a line, unless only the summary is wanted.</summary>
    public void PrintDetail(string line)
    {
        if (!isQuiet) console.Print(line);
    }

    public void PrintUnchecked(string what) => console.Print($"Not checked: {what}.");

    /// <summary>Prints how many generated mutants a list keeps out of the run, because the summary doesn't count them.</summary>
    public void PrintSkipped(SurvivorList list, int count) =>
        console.Print($"{count:N0} generated mutants are skipped because they are {list.Judgment}; see {list.FileName} for the reasons.");

    /// <summary>Updates the progress when a trial ends.</summary>
    public void Tried()
    {
        lock (_lock) _progress?.Increment(1);
    }

    /// <summary>Prints a finished mutant.</summary>
    /// <remarks>The lines are in the bank's order, even if later mutants end first.</remarks>
    public void Finished(int index, MutantResult result)
    {
        lock (_lock)
        {
            _early.Add(index, result);
            while (_early.Remove(_next, out var ready))
            {
                _next++;
                if (_progress is null) PrintDetail($"{ready.Mutant.Name}: {Fate(ready)}");
                else _progress.Description = Markup.Escape(ready.Mutant.Name.Length > 40 ? ready.Mutant.Name[..40] : ready.Mutant.Name);
            }
        }
    }

    /// <summary>Shows the progress.</summary>
    /// <param name="trials">The maximum number of trials.</param>
    public void Watch(int trials, Action run) => console.Watch(isQuiet, "Starting workers", trials, bar =>
    {
        _progress = bar;
        run();
        _progress = null;
    });

    /// <summary>Prints the matrix, with a row for each mutant and a sign for each scenario.</summary>
    /// <remarks>For a single mutant, it lists the scenarios that detected it.</remarks>
    public void PrintMatrix(KillMatrix matrix)
    {
        if (isQuiet) return;
        if (matrix.Results is [var only])
        {
            PrintFailures(only.Killers);
            return;
        }

        int width = matrix.Results.Max(result => result.Mutant.Name.Length);
        console.Print("");
        console.Print("Failed trials by scenario: '.' none, '1' to '9' up to that many tenths, '#' all. The digits above count scenarios by tens.");
        console.Print($"{new string(' ', width)}  {string.Concat(matrix.Scenarios.Select((_, i) => (i + 1) % 10 == 0 ? $"{(i + 1) / 10 % 10}" : " "))}");
        foreach (var result in matrix.Results)
            console.Print($"{result.Mutant.Name.PadRight(width)}  {string.Concat(result.Tests.Select(Sign))}");
        console.Print("");
        for (int i = 0; i < matrix.Scenarios.Count; i++) PrintScenario(matrix, i);
        console.Write(Table(matrix));
    }

    /// <summary>Prints the scenarios that detected none of several mutants.</summary>
    public void PrintIdle(KillMatrix matrix)
    {
        if (matrix.Results.Count > 1 && matrix.Idle.Count > 0)
            PrintDetail($"kill no mutant: {string.Join(", ", matrix.Idle.Select(scenario => scenario.Name))}");
    }

    /// <summary>Prints the surviving mutants and the summary.</summary>
    public void PrintSummary(KillMatrix matrix, string lab, TimeSpan time)
    {
        foreach (var result in matrix.Survivors) PrintDetail($"survives: {result.Mutant.Name}{Colon(result.Mutant.Title)}");
        foreach (var result in matrix.Results.Where(DiesDifferently))
            PrintDetail($"dies differently: {result.Mutant.Name} was expected to fail on {string.Join(" or ", result.Mutant.Expect)}, but failed on {string.Join(", ", result.Kinds)}");
        foreach (var result in matrix.Results) PrintShare(result);
        PrintReferenceFailures(matrix);
        PrintSuiteExceptions(matrix);
        int dead = matrix.Results.Count - matrix.Survivors.Count;
        string mutants = Count(matrix.Results.Count, "mutant");
        console.Print($"{lab}: {dead:N0} of {mutants} die{(matrix.Results.Count == 1 ? "s" : "")}, in {time.TotalSeconds:0.0} s.");
    }

    /// <summary>Prints the scenarios that judge a variant, a vacuous solution or a stub wrongly, and the summary.</summary>
    /// <inheritdoc cref="PrintSummary"/>
    public void PrintVariants(KillMatrix matrix, string lab, TimeSpan time)
    {
        foreach (var result in matrix.Results)
        {
            var stub = result.Mutant.Stub;
            string name = result.Mutant.Name;
            string lazy = stub is null ? "does nothing useful" : $"is a stub of part {stub.Part}";
            string right = stub is null ? "is correct" : $"must be right before part {stub.Part}";
            var verdict = VariantVerdict.Of(result);
            PrintList($"{name} {lazy}, but passes:", verdict.Unearned);
            PrintList($"{name} {right}, but fails:", verdict.Unfair);
            if (verdict.Proof is StubProof.Defect defect)
                PrintList($"{name} must work apart from its subject, but {defect.Reason}:", [.. defect.Tests.Take(DefectsListedMax)]);
            if (verdict.Proof is StubProof.Gap gap) PrintUnchecked($"whether {name} works apart from its subject, because {gap.Reason}");
        }

        PrintSuiteExceptions(matrix);
        var vacuous = matrix.Results.Where(result => result.Mutant.IsVacuous).ToList();
        var stubs = matrix.Results.Where(result => result.Mutant.Stub is not null).ToList();
        var variants = matrix.Results.Except(vacuous).Except(stubs).ToList();
        string ofStubs = stubs.Count == 0 ? "" : $"{stubs.Count(IsAsExpected):N0} of {Count(stubs.Count, "stub")} lose their points, ";
        console.Print(
            $"{lab}: {variants.Count(IsAsExpected):N0} of {Count(variants.Count, "variant")} pass all trials, "
            + $"{vacuous.Count(IsAsExpected):N0} of {Count(vacuous.Count, "vacuous solution")} get no points, {ofStubs}in {time.TotalSeconds:0.0} s.");

        static bool IsAsExpected(MutantResult result) => VariantVerdict.Of(result).IsRight;
    }

    /// <summary>Prints the parts of the chosen scenarios that have no stub. Generated and hidden scenarios need none.</summary>
    public void PrintPartsWithoutStub(IReadOnlyList<Scenario> scenarios, IReadOnlyList<Mutant> solutions)
    {
        var stubbed = solutions.Select(solution => solution.Stub?.Part).OfType<string>();
        var parts = scenarios.Where(scenario => !scenario.IsDeclared && !scenario.IsHidden).Select(scenario => scenario.Part);
        foreach (string part in parts.Except(stubbed, StringComparer.Ordinal))
            console.Print($"Part {part} has no stub, so nothing shows that its points must be earned; see framework/LAB-REFERENCE.md#stubs.");
    }

    private static bool DiesDifferently(MutantResult result) =>
        result.IsDead && result.Mutant.Expect.Count > 0 && !result.Kinds.Any(result.Mutant.Expect.Contains);

    private void PrintShare(MutantResult result)
    {
        if (result.Mutant.Share is not { } share) return;
        if (result.FailuresMin.Values.All(failures => failures == 0))
            console.Print($"share not checked: {result.Mutant.Name} needs more trials of {share.Scenario}");
        if (result.TooRare is not { } test) return;
        console.Print(
            $"dies too rarely: {result.Mutant.Name} fails {test.Failed:N0} of {Count(test.Trials, "trial")} of {test.Name}, "
            + $"but must fail at least {result.FailuresMin[test.Name]:N0} ({share.Percent} %)");
    }

    private void PrintList(string heading, IReadOnlyList<TestResult> tests)
    {
        if (tests.Count == 0) return;
        console.Print(heading);
        PrintFailures(tests);
    }

    private void PrintReferenceFailures(KillMatrix matrix)
    {
        var failures = matrix.Results.SelectMany(result => result.ReferenceFailures).DistinctBy(failure => failure.Key).ToList();
        if (failures.Count == 0) return;
        console.Print("The reference solution fails these trials, too, so they kill no mutant. Correct the reference or the suite.");
        foreach (var (scenario, result) in failures)
            console.Print($"  {scenario}, seed {Seeds.Format(result.Seed)}: {PlainText.Line(result.Run.Failure!.Reason)}");
    }

    private void PrintSuiteExceptions(KillMatrix matrix)
    {
        var results = matrix.Results.Where(result => result.SuiteExceptions.Count > 0).ToList();
        if (results.Count == 0) return;
        console.Print("An exception in the suite costs points, but doesn't count as killing a mutant. Reject the wrong value with a rule's check instead.");
        foreach (var result in results)
        {
            var (scenario, first) = result.SuiteExceptions[0];
            string trials = Count(result.SuiteExceptions.Count, "trial");
            console.Print($"  {result.Mutant.Name}, in {trials}, such as {scenario}, seed {Seeds.Format(first.Seed)}:");
            console.Print($"    {PlainText.Line(first.Run.Inconclusive!)}");
        }
    }

    private void PrintScenario(KillMatrix matrix, int index)
    {
        string name = matrix.Scenarios[index].Name;
        int kills = matrix.Results.Count(result => result.IsKilledBy(matrix.Scenarios[index]));
        int best = matrix.Results.Count(result => result.Killers is [var first, ..] && first.Name == name);
        int needed = matrix.TrialsNeeded(matrix.Scenarios[index]);
        string part = matrix.Scenarios[index].Part;
        console.Print($"{index + 1,4}  {part}  kills {kills,3}, best for {best,2}, needs at least {needed,3} trials  {name}");
    }

    private void PrintFailures(IEnumerable<TestResult> tests)
    {
        foreach (var test in tests)
        {
            // An undecided trial detects no bug, but a variant must pass it.
            int count = areVariants ? test.Trials - test.Passed : test.Failed;
            console.Print($"{count,6:N0} of {test.Trials:N0}  {test.Part}  {test.Name}");
            if (test.Failures is not [var failure, ..]) continue;
            console.Print($"               {failure.Kind}, seed {Seeds.Format(failure.Seed)}: {failure.Reason}");
        }
    }

    private static Table Table(KillMatrix matrix)
    {
        var table = new Table().Border(TableBorder.Simple).AddColumns("Mutant", "Best killer");
        foreach (string title in (string[])["Failed", "Killers", "Dies in a grade", "99 % after"])
            table.AddColumn(new TableColumn(title).RightAligned().NoWrap());
        foreach (var result in matrix.Results)
        {
            var best = result.Killers.Count > 0 ? result.Killers[0] : null;
            string color = best is null ? "red" : "default";
            string[] cells =
            [
                result.Mutant.Name,
                best?.Name ?? "none",
                best is null ? "" : $"{best.Failed:N0}/{best.Trials:N0}",
                $"{result.Killers.Count:N0}",
                best is null ? "" : Percent(matrix.ChanceOfDeath(result)),
                best is null ? "" : $"{KillMatrix.TimeToDeath(result).TotalSeconds:0.000} s",
            ];
            table.AddRow([.. cells.Select(cell => new Markup($"[{color}]{Markup.Escape(cell)}[/]"))]);
        }

        return table;
    }

    // Rounding up to 100 % would claim a certainty that was not measured.
    private static string Percent(double chance) => $"> {Math.Min(99.99, Math.Floor(chance * 10_000) / 100):0.00} %";

    private static char Sign(TestResult test)
    {
        if (test.Failed == 0) return '.';
        if (test.Failed == test.Trials) return '#';
        return (char)('0' + Math.Clamp((test.Failed * 10 + test.Trials - 1) / test.Trials, 1, 9));
    }

    private string Fate(MutantResult result)
    {
        var verdict = VariantVerdict.Of(result);
        if (result.Mutant.IsVacuous) return $"passes in {Count(verdict.Unearned.Count, "scenario")}";
        if (verdict.Proof is StubProof.Defect) return "is broken";
        if (result.Mutant.Stub is not null && verdict.Misjudged.Count == 0) return "loses its points";
        if (result.Mutant.Stub is not null) return $"is judged wrongly in {Count(verdict.Misjudged.Count, "scenario")}";
        if (areVariants) return $"fails in {Count(verdict.Unfair.Count, "scenario")}";
        if (result.Killers is not [var best, ..]) return "SURVIVES";
        string others = result.Killers.Count == 1 ? "" : $", and in {Count(result.Killers.Count - 1, "other scenario")}";
        return $"dies in {best.Name}, {best.Failed:N0} of {best.Trials:N0} ({string.Join(", ", result.Kinds)}){others}";
    }

    private static string Colon(string title) => title.Length == 0 ? "" : $": {title}";
}
