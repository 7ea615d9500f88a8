using System.Text;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Records the trace hashes of a lab's trials in a file, and compares later runs with it.</summary>
/// <remarks>If all hashes stay the same after a change of a suite or the framework, no run has changed, so nothing has to be measured
/// again.</remarks>
internal sealed class TraceRecording(Suite suite, Func<Subject> load, TrialThreads threads)
{
    private const ulong Seed = 1;

    /// <summary>Runs some trials of every scenario, and writes a line for each: scenario, seed, verdict and hash.</summary>
    /// <exception cref="InputException">The file can't be written.</exception>
    public void Record(int trials, UserPath file)
    {
        OutputFile.Check(file);
        var runs = suite.Scenarios.SelectMany(scenario =>
            Enumerable.Range(0, trials).Select(trial => (scenario.Name, scenario, Seeds.Derive(Seed, scenario.SeedName, trial))));
        string[] lines = Run([.. runs]);
        OutputFile.Write(file, Encoding.UTF8.GetBytes(string.Concat(lines.Select(line => line + "\n"))));
        threads.Output.WriteLine(
            $"{Quantity.Count(lines.Length, "trial")} of {Quantity.Count(suite.Scenarios.Count, "scenario")} of {suite.Lab.Name} recorded in {file}");
    }

    /// <summary>Runs the trials that a file lists, and prints the scenarios in which any of them differs.</summary>
    /// <returns>Whether all are the same.</returns>
    /// <exception cref="InputException">The file is not a recording of this lab.</exception>
    public bool Compare(UserPath file)
    {
        var recorded = InputFile.ReadText(file).Split('\n', StringSplitOptions.TrimEntries)
            .Index()
            .Where(line => line.Item.Length > 0)
            .ToList();
        if (recorded.Count == 0) throw new InputException($"{file} has no trials; write it with labs record");
        string[] now = Run([.. recorded.Select(line => Parse($"{file}:{line.Index + 1}", line.Item))]);
        var differing = recorded.Select(line => line.Item).Zip(now).Where(pair => pair.First != pair.Second).ToList();
        foreach (var scenario in differing.GroupBy(pair => pair.First.Split(' ')[0]))
            threads.Output.WriteLine($"{scenario.Key}: {scenario.Count()} trials differ, first {scenario.First().First} (now {scenario.First().Second})");
        threads.Output.WriteLine($"{Quantity.Count(now.Length, "trial")} of {suite.Lab.Name} compared with {file}: {differing.Count:N0} differ");
        return differing.Count == 0;
    }

    private (string Name, Scenario Scenario, ulong Seed) Parse(string place, string line)
    {
        if (line.Split(' ') is not [var name, var seed, _, _])
            throw new InputException($"{place}: expected a scenario, a seed, a verdict and a hash; write the file with labs record");
        var scenario = suite.Find(name) ?? throw new InputException(
            $"{place}: {suite.Lab.Name} has no scenario '{PlainText.Line(name, most: 100)}'; name the lab that was recorded, or remove the scenario's lines");
        return (name, scenario, InputException.OnFormatError($"{place}: ", () => Seeds.Parse(seed)));
    }

    // A line keeps the name that it was recorded with, because the scenario may have been renamed.
    private string[] Run(IReadOnlyList<(string Name, Scenario Scenario, ulong Seed)> runs)
    {
        var subject = load();
        string[] lines = new string[runs.Count];
        threads.Run("Trials", runs.Count, index =>
        {
            var (name, scenario, seed) = runs[index];
            var result = TrialRunner.Run(scenario, subject, seed);
            lines[index] = $"{name} {Seeds.Format(seed)} {result.Verdict} {Seeds.Format(result.Run.TraceHash)}";
        });
        return lines;
    }
}
