using System.CommandLine;
using System.Globalization;
using Labs.Grader.Running;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <content><c>labs run LAB --reads MODES</c>: chooses how a service answers gets, or compares several ways under the same load.</content>
internal sealed partial class RunCommand
{
    private readonly Option<int?> _gets =
        Inputs.Count("--gets", "The percentage of gets among the operations of the load test (default: about half)", 100, min: 0);

    private readonly Option<string?> _reads = Inputs.Value(
        "--reads",
        "MODES",
        "The servers' method for answering reads, if the lab offers a choice, such as 'log', 'index' or 'lease'. With several "
        + "methods, separated by commas, run a load test of each and compare them");

    private string[] ReadModes(ParseResult parsed, string lab, Deployment deployment)
    {
        if (parsed.GetValue(_reads) is not { } given) return [];
        if (deployment.ReadModes.Count == 0) throw new InputException($"{lab} has only one way to answer gets; leave out --reads");
        string[] modes = given.Split(',', StringSplitOptions.TrimEntries);
        if (modes.FirstOrDefault(mode => !deployment.ReadModes.Contains(mode)) is { } unknown)
            throw new InputException($"unknown read mode '{unknown}'; {lab} has {string.Join(", ", deployment.ReadModes)}");
        if (modes.Length > 1 && Inputs.FirstGiven(parsed, _data, _history, _json) is { } other)
            throw new InputException($"{other.Name} is for a single load test; name only one mode in --reads");
        return modes;
    }

    // A mode may be named several times. Alternating them evens out other work on the machine.
    private int CompareReads(RunRequest request, LoadPlan plan, string[] modes)
    {
        var results = new List<(string Mode, LoadResult Result)>();
        foreach (string mode in modes)
        {
            using var disks = DiskFolder.Open(null, request.Suite.Suite.Lab.Name, request.Servers);
            var (status, result) = RunLoadTest(request with { Reads = mode, Required = modes }, plan, disks, json: null);
            if (status != ExitStatus.Passed) return status;
            results.Add((mode, result));
            Context.Print("");
        }

        var rates = results.GroupBy(one => one.Mode, one => one.Result, StringComparer.Ordinal)
            .Select(all => (Mode: all.Key, Rate: all.Sum(result => result.Operations) / all.Sum(result => result.Time.TotalSeconds)))
            .ToList();
        Context.Print($"{"reads",-8}{"operations a second",21}{"ratio",8}");
        foreach (var (mode, rate) in rates)
            Context.Print(string.Create(CultureInfo.InvariantCulture, $"{mode,-8}{rate,21:N0}{rate / rates[0].Rate,8:0.00}"));
        return ExitStatus.Passed;
    }
}
