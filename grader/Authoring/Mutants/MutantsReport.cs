using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;
using Spectre.Console;
using static Labs.Grader.Terminal.Quantity;

namespace Labs.Grader.Authoring;

/// <summary>Prints the progress and results of the <c>mutants</c> command, which tests a lab's suite on solutions whose correct grade is
/// known.</summary>
/// <remarks>
/// <para>Usually these solutions are <i>mutants</i>, each with a deliberate bug. A scenario that a mutant fails <i>kills</i> it, and a
/// mutant that fails no scenario <i>survives</i>. A result's <see cref="MutantResult.Killers"/> are sorted by failure rate, highest first,
/// so the first is the mutant's <i>best</i> scenario.</para>
/// <para>In the other mode, the solutions are <i>variants</i> (correct, and must pass everything), <i>vacuous</i> solutions (do next to
/// nothing, and must pass nothing) and <i>stubs</i> (omit a feature, and must lose the points for that feature). These are stored as a
/// <see cref="Mutant"/>, too.</para>
/// <para>This class only prints, and doesn't decide the command's exit status. Only <see cref="AdvanceProgress"/> and
/// <see cref="ReportFinished"/> may be called from several threads at once.</para>
/// </remarks>
/// <param name="areVariants">Whether the solutions are variants, vacuous solutions and stubs, instead of mutants.</param>
/// <param name="isQuiet">Whether to leave out the progress, the matrix and everything that goes through <see cref="PrintDetail"/>.</param>
internal sealed class MutantsReport(IAnsiConsole console, bool areVariants, bool isQuiet)
{
    // How many failed scenarios are listed for a broken stub.
    private const int DefectsListedMax = 3;

    // Results that are waiting, by index, for an earlier mutant to finish. _next is the index of the next result to report.
    private readonly SortedDictionary<int, MutantResult> _waitingResults = [];
    private readonly Lock _lock = new();
    private int _next;

    // Null unless a progress bar is showing, which needs an interactive terminal and no isQuiet.
    private ProgressTask? _progress;

    /// <summary>Prints a line, unless only the summary is wanted.</summary>
    public void PrintDetail(string line)
    {
        if (!isQuiet) console.Print(line);
    }

    public void PrintUnchecked(string what) => console.Print($"Not checked: {what}.");

    /// <summary>Prints how many generated mutants were skipped as known survivors, because the summary doesn't count them.</summary>
    public void PrintSkipped(SurvivorList list, int count) =>
        console.Print($"{count:N0} generated mutants are skipped because they are {list.Judgment}; see {list.FileName} for the reasons.");

    /// <summary>Advances the progress bar by one trial.</summary>
    public void AdvanceProgress()
    {
        lock (_lock) _progress?.Increment(1);
    }

    /// <summary>Reports a finished mutant: as the progress bar's label if there is a bar, and otherwise as a line with the
    /// outcome.</summary>
    /// <remarks>Mutants finish in any order, but are reported in the order of their indexes.</remarks>
    public void ReportFinished(int index, MutantResult result)
    {
        lock (_lock)
        {
            _waitingResults.Add(index, result);
            while (_waitingResults.Remove(_next, out var ready))
            {
                _next++;
                if (_progress is null) PrintDetail($"{ready.Mutant.Name}: {DescribeOutcome(ready)}");
                else _progress.Description = Markup.Escape(ready.Mutant.Name.Length > 40 ? ready.Mutant.Name[..40] : ready.Mutant.Name);
            }
        }
    }

    /// <summary>Runs the action while showing a progress bar.</summary>
    /// <param name="trials">The number of trials that fill the bar.</param>
    public void RunWithProgress(int trials, Action run) => console.RunWithProgress(isQuiet, "Starting workers", trials, bar =>
    {
        _progress = bar;
        run();
        _progress = null;
    });

    /// <summary>Prints a grid with a row for each mutant and a character for each scenario, then a line for each scenario, and then a table
    /// of how reliably each mutant is killed.</summary>
    /// <remarks>For a single mutant, it only lists the scenarios that killed the mutant.</remarks>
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
        // A ruler above the grid, with 1 over the 10th scenario, 2 over the 20th, and so on.
        console.Print($"{new string(' ', width)}  {string.Concat(matrix.Scenarios.Select((_, i) => (i + 1) % 10 == 0 ? $"{(i + 1) / 10 % 10}" : " "))}");
        foreach (var result in matrix.Results)
            console.Print($"{result.Mutant.Name.PadRight(width)}  {string.Concat(result.Tests.Select(GridSymbol))}");
        console.Print("");
        for (int i = 0; i < matrix.Scenarios.Count; i++) PrintScenario(matrix, i);
        console.Write(Table(matrix));
    }

    /// <summary>Prints the scenarios that killed no mutant, unless only one mutant ran.</summary>
    public void PrintIdle(KillMatrix matrix)
    {
        if (matrix.Results.Count > 1 && matrix.IdleScenarios.Count > 0)
            PrintDetail($"kill no mutant: {string.Join(", ", matrix.IdleScenarios.Select(scenario => scenario.Name))}");
    }

    /// <summary>Prints the surviving mutants and other findings, and then the summary line.</summary>
    public void PrintSummary(KillMatrix matrix, string lab, TimeSpan time)
    {
        foreach (var result in matrix.Survivors) PrintDetail($"survives: {result.Mutant.Name}{TitleSuffix(result.Mutant.Title)}");
        foreach (var result in matrix.Results.Where(FailsWithUnexpectedKind))
            PrintDetail($"dies differently: {result.Mutant.Name} was expected to fail on {string.Join(" or ", result.Mutant.Expect)}, but failed on {string.Join(", ", result.Kinds)}");
        foreach (var result in matrix.Results) PrintShare(result);
        PrintReferenceFailures(matrix);
        PrintSuiteExceptions(matrix);
        int dead = matrix.Results.Count - matrix.Survivors.Count;
        string mutants = Count(matrix.Results.Count, "mutant");
        console.Print($"{lab}: {dead:N0} of {mutants} die{(matrix.Results.Count == 1 ? "s" : "")}, in {time.TotalSeconds:0.0} s.");
    }

    /// <summary>Prints the scenarios that judge a variant, a vacuous solution or a stub wrongly, and then the summary line.</summary>
    public void PrintVariants(KillMatrix matrix, string lab, TimeSpan time)
    {
        foreach (var result in matrix.Results)
        {
            var stub = result.Mutant.Stub;
            string name = result.Mutant.Name;
            string whyMustFail = stub is null ? "does nothing useful" : $"is a stub of part {stub.Part}";
            string whyMustPass = stub is null ? "is correct" : $"must be right before part {stub.Part}";
            var verdict = VariantVerdict.Of(result);
            // Unearned and Unfair are the scenarios that the suite has judged wrongly. PartlyChecked is tolerated: a limit has stopped a
            // few of a variant's trials before they passed or failed.
            PrintIfAny($"{name} {whyMustFail}, but passes:", verdict.Unearned);
            PrintIfAny($"{name} {whyMustPass}, but fails:", verdict.Unfair);
            PrintIfAny($"{name} passes, but a limit has left a few trials unchecked:", verdict.PartlyChecked);
            // A stub that is simply broken would lose its points, too. So the run must also show that the stub works apart from its
            // "subject", the feature that it omits. A Defect means that the stub is broken, and a Gap means that the run can't tell.
            if (verdict.Proof is StubProof.Defect defect)
                PrintIfAny($"{name} must work apart from its subject, but {defect.Reason}:", [.. defect.Tests.Take(DefectsListedMax)]);
            if (verdict.Proof is StubProof.Gap gap) PrintUnchecked($"whether {name} works apart from its subject, because {gap.Reason}");
        }

        PrintSuiteExceptions(matrix);
        var vacuous = matrix.Results.Where(result => result.Mutant.IsVacuous).ToList();
        var stubs = matrix.Results.Where(result => result.Mutant.Stub is not null).ToList();
        var variants = matrix.Results.Except(vacuous).Except(stubs).ToList();
        string passing = variants.Exists(result => VariantVerdict.Of(result).PartlyChecked.Count > 0) ? "pass" : "pass all trials";
        string stubSummary = stubs.Count == 0 ? "" : $"{stubs.Count(IsAsExpected):N0} of {Count(stubs.Count, "stub")} lose their points, ";
        console.Print(
            $"{lab}: {variants.Count(IsAsExpected):N0} of {Count(variants.Count, "variant")} {passing}, "
            + $"{vacuous.Count(IsAsExpected):N0} of {Count(vacuous.Count, "vacuous solution")} get no points, {stubSummary}in {time.TotalSeconds:0.0} s.");

        static bool IsAsExpected(MutantResult result) => VariantVerdict.Of(result).IsRight;
    }

    /// <summary>Warns about each part of the lab that has scenarios in this run, but no stub.</summary>
    /// <remarks>A part needs no stub if all its scenarios are hidden from students, or generated by Labs from a specification
    /// (<see cref="Scenario.IsDeclared"/>).</remarks>
    public void PrintPartsWithoutStub(IReadOnlyList<Scenario> scenarios, IReadOnlyList<Mutant> solutions)
    {
        var stubbed = solutions.Select(solution => solution.Stub?.Part).OfType<string>();
        var parts = scenarios.Where(scenario => !scenario.IsDeclared && !scenario.IsHidden).Select(scenario => scenario.Part);
        foreach (string part in parts.Except(stubbed, StringComparer.Ordinal))
            console.Print($"Part {part} has no stub, so nothing shows that its points must be earned; see framework/LAB-REFERENCE.md#stubs.");
    }

    // Expect has the kinds of failure that the mutant's file predicts, such as "safety". Kinds has those that occurred.
    private static bool FailsWithUnexpectedKind(MutantResult result) =>
        result.IsDead && result.Mutant.Expect.Count > 0 && !result.Kinds.Any(result.Mutant.Expect.Contains);

    // A mutant's file may demand a minimum failure rate, as in "share: 4% of Search_in_restarts". FailuresMin has the number of failures
    // that this requires of each scenario. The number is rounded down, so with too few trials it is 0, and nothing is checked. TooRare is
    // the result of the scenario that has missed its number.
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

    private void PrintIfAny(string heading, IReadOnlyList<TestResult> tests)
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
            // Such a trial is inconclusive, so Run.Inconclusive has the reason.
            console.Print($"    {PlainText.Line(first.Run.Inconclusive!)}");
        }
    }

    private void PrintScenario(KillMatrix matrix, int index)
    {
        string name = matrix.Scenarios[index].Name;
        int kills = matrix.Results.Count(result => result.IsKilledBy(matrix.Scenarios[index]));
        int bestFor = matrix.Results.Count(result => result.Killers is [var first, ..] && first.Name == name);
        // The estimated number of trials with which the scenario reliably kills the mutants for which it is the best.
        int needed = matrix.TrialsNeeded(matrix.Scenarios[index]);
        string part = matrix.Scenarios[index].Part;
        console.Print($"{index + 1,4}  {part}  kills {kills,3}, best for {bestFor,2}, needs at least {needed,3} trials  {name}");
    }

    private void PrintFailures(IEnumerable<TestResult> tests)
    {
        foreach (var test in tests)
        {
            // For a mutant, only failed trials count. For the other solutions, inconclusive trials count as well, because too many of them
            // are an error.
            int count = areVariants ? test.Trials - test.Passed : test.Failed;
            console.Print($"{count,6:N0} of {test.Trials:N0}  {test.Part}  {test.Name}");
            if (test.Failures is not [var failure, ..]) continue;
            console.Print($"               {failure.Kind}, seed {Seeds.Format(failure.Seed)}: {failure.Reason}");
        }
    }

    // The last two columns are estimates. "Dies in a grade" is the chance that a normal grading takes points from the mutant. "99 % after"
    // is how long the best scenario must run to have a failed trial with a probability of 99 %.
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

    // The chance is a lower bound, so it is rounded down and capped. Printing 100 % would claim a certainty that was not measured.
    private static string Percent(double chance) => $"> {Math.Min(99.99, Math.Floor(chance * 10_000) / 100):0.00} %";

    // A digit is the share of failed trials in tenths, rounded up, but at most 9.
    private static char GridSymbol(TestResult test)
    {
        if (test.Failed == 0) return '.';
        if (test.Failed == test.Trials) return '#';
        return (char)('0' + Math.Clamp((test.Failed * 10 + test.Trials - 1) / test.Trials, 1, 9));
    }

    // Describes in a few words how the suite has judged a solution, for the line that is printed when the solution finishes.
    private string DescribeOutcome(MutantResult result)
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

    private static string TitleSuffix(string title) => title.Length == 0 ? "" : $": {title}";
}
