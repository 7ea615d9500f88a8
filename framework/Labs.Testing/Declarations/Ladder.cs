using System.Numerics;
using Labs.Simulation;

namespace Labs.Testing;

// To offer a new member of Harm to declarations:
// 1. DeclaredSystem ignores all faults outside Harm.All | Harm.Stop, so add the member to that expression.
// 2. In Faults below, name the scenario that tests the fault.
// 3. In FaultText, add the words that describe the fault in a lab's README.
// 4. In Strategies/Rounds.cs, add a row for the fault to the table of moves.
// 5. To try the fault together with others, add it to Pairs/Stress.cs, and inject it in Pairs/StressMoves.cs.
// 6. Add a case to ServiceTests, and describe the fault in LAB-AUTHORS.md, under "Declare the service".
/// <summary>The scenarios of a declared service or protocol, from the simplest to the search.</summary>
/// <param name="run">Runs a trial, on a new object of the declaration's class.</param>
internal sealed class Ladder(DeclaredSystem system, Func<IDeclaresScenarios, Rung, Task> run)
{
    // The end of a trial has many waits, each of which may take nearly the limit for progress.
    private const int WaitsAtEnd = 100;

    private static readonly (Harm Fault, string Name)[] Faults =
    [
        (Harm.Lose, "lost_messages"), (Harm.Hold, "late_messages"), (Harm.Duplicate, "duplicated_requests"), (Harm.Crash, "crashes"),
        (Harm.Pause, "pauses"), (Harm.Cut, "partitions"), (Harm.Drift, "drifting_clocks"), (Harm.Jump, "jumping_clocks"),
        (Harm.Stop, "stopped_servers"),
    ];

    private readonly List<(string, ScenarioAttribute)> _scenarios = [];

    /// <summary>Returns the name of the scenario that has only one kind of fault.</summary>
    public static string NameOf(DeclaredSystem system, Harm fault) =>
        $"The_{system.Noun}_works_with_{Faults.First(one => one.Fault == fault).Name}";

    /// <summary>Adds one of the first scenarios.</summary>
    public void AddWithoutFaults(string name, int clients = int.MaxValue) =>
        Add(name, system.Parts.WithoutFaults, new(Harm.None, clients), DeclaredOdds.TrialsWithoutFaults);

    /// <summary>Adds the scenarios with faults and the search, and returns all scenarios.</summary>
    public OwnScenarios Complete(IReadOnlyList<Rule> rules)
    {
        Dictionary<string, string> absent = [];
        foreach (var (fault, _) in Faults)
        {
            if (system.Faults.HasFlag(fault))
                Add(NameOf(system, fault), system.Parts.OneFault, new(fault), DeclaredOdds.TrialsOfOneFault);
            else
                absent.Add(NameOf(system, fault), $"no node may suffer {nameof(Harm)}.{fault}");
        }

        string name = $"The_{system.Noun}_works_with_all_faults";
        var all = new Rung(system.Faults) { HasOwnSteps = true };
        if (BitOperations.PopCount((uint)system.Faults) > 1)
            Add(name, system.Parts.AllFaults, all, DeclaredOdds.TrialsOfAllFaults);
        else
            absent.Add(name, $"the {system.Noun} has fewer than two kinds of fault");
        Add("Search_in_all_situations", system.Parts.AllFaults, all with { IsSearch = true }, DeclaredOdds.TrialsOfSearch);
        return new OwnScenarios(_scenarios, absent, rules) { GroupSizes = system.GroupSizes };
    }

    private void Add(string name, string part, Rung rung, int trials)
    {
        var longestWait = system.ProgressLimit + (system.Recovery ?? default);
        var attribute = new ScenarioAttribute(system.Path, line: 0)
        {
            Part = part,
            Trials = trials,
            ServersFrom = [.. system.GroupSizes.Take(rung.IsSearch ? int.MaxValue : 1)],
            LimitSeconds = TimeLimits.ScenarioSeconds + (int)(WaitsAtEnd * longestWait.TotalSeconds),
            Declared = async trial => await run(DeclaredSuite.Create(system.Cluster.GetType(), trial), rung),
        };
        _scenarios.Add((name, attribute));
    }
}

/// <summary>The faults and clients of one scenario of the ladder.</summary>
/// <param name="Faults">The faults, as far as the nodes can suffer them.</param>
/// <param name="Clients">The largest number of clients that call operations at once.</param>
internal sealed record Rung(Harm Faults, int Clients = int.MaxValue)
{
    /// <summary>Whether the steps that the lab has added are drawn.</summary>
    public bool HasOwnSteps { get; init; }

    /// <summary>Whether trials can be large, and can have any ending.</summary>
    public bool IsSearch { get; init; }

    /// <summary>Whether some trials let two stresses meet. The scenarios with one kind of fault stay simple.</summary>
    public bool HasPairs => IsSearch || BitOperations.PopCount((uint)Faults) > 1;
}
