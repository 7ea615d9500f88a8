using System.Text.Json;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks that a trial is the same in this process, as in <c>dotnet test</c>, and in the grader's workers.</summary>
/// <remarks>This process runs the assembly that MSBuild has compiled. The grader compiles the submission itself. By default, two
/// labs are checked. <c>.ci/long</c> names the others in <c>LABS_AGREEMENT</c>.</remarks>
[TestFixtureSource(nameof(Chosen))]
[Category("Thorough")]
public sealed class AgreementTests(BuiltLab lab)
{
    private const ulong BaseSeed = 0x0123456789abcdef;

    private static IEnumerable<BuiltLab> Chosen => Environment.GetEnvironmentVariable("LABS_AGREEMENT") is { Length: > 0 } names
        ? names.Split(' ').Select(name => BuiltLab.All.Single(one => one.Name == name))
        : [BuiltLab.All.First(one => one.Lab.BuildsOn.Count == 0), BuiltLab.All.First(one => one.Lab.BuildsOn.Count > 0)];

    // Two trials show that the grader runs the trials of a scenario in order. A single lab is enough for that.
    private int Trials => lab == Chosen.First() ? 2 : 1;

    // The last part uses most of a solution. Compiling the scenarios of all parts takes much longer than their trials.
    private string Part => lab.Suite.Scenarios.Max(scenario => scenario.Part)!;

    /// <summary>Compares events, calls, virtual time and the trace of each trial.</summary>
    /// <remarks>Only the trials in this process are traced, which must not change anything.</remarks>
    [Test]
    public async Task Trials_are_the_same_in_this_process_and_in_the_grader()
    {
        var folder = Directory.CreateTempSubdirectory("labs-agreement-");
        string file = Path.Combine(folder.FullName, "result.json"), journal = Path.Combine(folder.FullName, "journal");
        // A second worker would compile all methods again, which takes longer than the trials.
        var outcome = CommandHost.Run([], BuiltLab.RootFolder,
        [
            "grade", lab.Name, "--submission", Path.Combine(BuiltLab.RootFolder, "solutions-private"), "--part", Part,
            "--trials", $"{Trials}", "--jobs", "1", "--seed", Seeds.Format(BaseSeed), "--quiet", "--json", file, "--journal", journal,
        ]);
        Assert.That(outcome.Status, Is.Zero, outcome.Error);
        var there = Graded(await File.ReadAllTextAsync(file), await File.ReadAllLinesAsync(journal));
        folder.Delete(recursive: true);

        var here = lab.Suite.Scenarios.Where(scenario => scenario.Part == Part).Select(Describe);

        Assert.That(here, Is.EqualTo(there));
    }

    // Reads the trials from the grader's result file, and the traces from its journal.
    private static List<string> Graded(string result, string[] journal)
    {
        var traces = journal.Skip(1)
            .Select(line => JsonDocument.Parse(line).RootElement)
            .Where(entry => !entry.GetProperty("IsAgain").GetBoolean())
            .ToLookup(entry => entry.GetProperty("Scenario").GetString());
        using var document = JsonDocument.Parse(result);
        return
        [
            .. document.RootElement.GetProperty("tests").EnumerateArray().Select(test => Line(
                test.GetProperty("name").GetString()!,
                test.GetProperty("passed").GetInt32(),
                test.GetProperty("events").GetInt64(),
                test.GetProperty("rpcs").GetInt64(),
                test.GetProperty("virtualSeconds").GetDecimal(),
                traces[test.GetProperty("name").GetString()]
                    .OrderBy(entry => entry.GetProperty("Trial").GetInt32())
                    .Select(entry => entry.GetProperty("Result").GetProperty("Run").GetProperty("TraceHash").GetUInt64()))),
        ];
    }

    private string Describe(Scenario scenario)
    {
        var results = Enumerable.Range(0, Trials)
            .Select(trial => TrialRunner.Run(
                scenario, lab.Subject, Seeds.Derive(BaseSeed, scenario.SeedName, trial), new TrialOptions { KeepTrace = true }))
            .ToList();
        return Line(
            scenario.Name,
            results.Count(r => r.Verdict == Verdict.Passed),
            results.Sum(r => r.Run.Events),
            results.Sum(r => r.Run.Calls),
            results.Sum(r => r.Run.VirtualTime.Ticks) / (decimal)TimeSpan.TicksPerSecond,
            results.Select(r => r.Run.TraceHash));
    }

    private static string Line(string scenario, int passed, long events, long calls, decimal seconds, IEnumerable<ulong> traces) =>
        $"{scenario}: {passed} passed, {events} events, {calls} calls, {seconds:0.0000000} s, traces {string.Join(' ', traces.Select(Seeds.Format))}";
}
