using System.Text;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Shows whether a change to a suite or the framework has altered any trial. This is <c>labs record</c> and
/// <c>labs compare</c>.</summary>
/// <remarks>Trials are deterministic, and each run yields a hash of all its events, the <i>trace hash</i>. An author records the hashes of
/// some trials before a refactoring, and compares them afterwards. If they are all the same, the runs haven't changed, so nothing that was
/// measured with the suite has to be measured again. The file has a line for each trial, <c>SCENARIO SEED VERDICT HASH</c>, and lines are
/// compared as text.</remarks>
/// <param name="load">Compiles and loads the solution to run. That is slow, so it is called only after the file has been checked.</param>
internal sealed class TraceRecording(Suite suite, Func<Subject> load, TrialThreads threads)
{
    // The seeds of the recorded trials are derived from this one. A comparison takes its seeds from the file.
    private const ulong Seed = 1;

    /// <summary>Runs the given number of trials of every scenario, and writes their lines to a file.</summary>
    /// <exception cref="InputException">The file can't be written.</exception>
    public void Record(int trials, UserPath file)
    {
        // Refuse an unwritable file before spending time on the trials.
        OutputFile.Check(file);
        // SeedName, unlike Name, stays the same when a scenario is renamed, so a rename doesn't change the seeds.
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
        string[] current = Run([.. recorded.Select(line => Parse($"{file}:{line.Index + 1}", line.Item))]);
        var differing = recorded.Select(line => line.Item).Zip(current).Where(pair => pair.First != pair.Second).ToList();
        foreach (var scenario in differing.GroupBy(pair => pair.First.Split(' ')[0]))
            threads.Output.WriteLine($"{scenario.Key}: {scenario.Count()} trials differ, first {scenario.First().First} (now {scenario.First().Second})");
        threads.Output.WriteLine(
            $"{Quantity.Count(current.Length, "trial")} of {suite.Lab.Name} compared with {file}: {differing.Count:N0} differ");
        return differing.Count == 0;
    }

    private (string Name, Scenario Scenario, ulong Seed) Parse(string location, string line)
    {
        if (line.Split(' ') is not [var name, var seed, _, _])
            throw new InputException($"{location}: expected a scenario, a seed, a verdict and a hash; write the file with labs record");
        var scenario = suite.Find(name) ?? throw new InputException(
            $"{location}: {suite.Lab.Name} has no scenario '{PlainText.Line(name, most: 100)}'; name the lab that was recorded, or remove the scenario's lines");
        return (name, scenario, InputException.WrapFormatErrors($"{location}: ", () => Seeds.Parse(seed)));
    }

    // Runs the trials in parallel, and returns their lines in the given order. Name is separate from Scenario because a renamed scenario is
    // still found by its old name. The line must then repeat the old name, or the rename alone would count as a difference.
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
