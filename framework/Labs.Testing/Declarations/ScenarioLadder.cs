using System.Numerics;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>Builds a lab's list of random tests, from easy to hard, so that a student meets one problem at a time.</summary>
/// <remarks>
/// <para>A lab's author writes a class, the <i>declaration</i>, that says which faults the system must survive. For a service that must
/// survive lost messages and crashes, the list is:</para>
/// <code>
/// One_client_gets_right_answers           from AddWithoutFaults
/// Concurrent_clients_get_right_answers    from AddWithoutFaults
/// The_service_works_with_lost_messages    from Build, like the rest
/// The_service_works_with_crashes
/// The_service_works_with_all_faults
/// Search_in_all_situations                the "final search", with more trials and more variety
/// </code>
/// <para>All of them run the same generator of random steps, each with its own <see cref="ScenarioProfile"/>.</para>
/// <para>Each lab's <c>lab.json</c> lists the scenarios by name, and the lab fails to load if the lists differ. So never rename a scenario.
/// If you add one that existing labs would get, set <c>AddedIn</c> in its attribute, which lets an older <c>lab.json</c> omit it. Check a
/// change with <c>ServiceTests</c> and <c>ProtocolTests</c>.</para>
/// </remarks>
/// <param name="system">What the lab's author has declared: the faults, the time limits and the numbers of servers.</param>
/// <param name="run">Runs one trial, given a new instance of the declaration.</param>
internal sealed class ScenarioLadder(DeclaredSystem system, Func<IDeclaresScenarios, ScenarioProfile, Task> run)
{
    // The checks at the end of a trial wait many times, and each wait may take nearly the whole ProgressLimit. So a scenario's limit on
    // virtual time allows for this many waits.
    private const int WaitsAtEnd = 100;

    // The end of the name of each scenario with a single kind of fault, in the order of the list. To support a new member of Harm:
    // 1. DeclaredSystem ignores all faults outside Harm.All | Harm.Stop, so add the member to that expression.
    // 2. Add a row here. Only labs that declare the fault get its scenario.
    // 3. In FaultText, add the words that describe the fault in a lab's README.
    // 4. In Strategies/Rounds.cs, add a row for the fault to the table of moves.
    // 5. To try the fault together with others, add it to Pairs/Stress.cs, and inject it in Pairs/StressMoves.cs.
    // 6. Add a case to ServiceTests, and describe the fault in LAB-AUTHORS.md, under "Declare the service".
    private static readonly (Harm Fault, string Name)[] NameEndings =
    [
        (Harm.Lose, "lost_messages"), (Harm.Hold, "late_messages"), (Harm.Duplicate, "duplicated_requests"), (Harm.Crash, "crashes"),
        (Harm.Pause, "pauses"), (Harm.Cut, "partitions"), (Harm.Drift, "drifting_clocks"), (Harm.Jump, "jumping_clocks"),
        (Harm.Stop, "stopped_servers"),
    ];

    private readonly List<(string, ScenarioAttribute)> _scenarios = [];

    /// <summary>Returns the name of the scenario that has only one kind of fault.</summary>
    public static string NameOf(DeclaredSystem system, Harm fault) =>
        $"The_{system.Noun}_works_with_{NameEndings.First(one => one.Fault == fault).Name}";

    /// <summary>Adds a scenario without faults. Call it before <see cref="Build"/>.</summary>
    /// <param name="clients">The largest number of clients that call operations at once.</param>
    public void AddWithoutFaults(string name, int clients = int.MaxValue) =>
        Add(name, system.Parts.WithoutFaults, new(Harm.None, clients), GeneratorTuning.TrialsWithoutFaults);

    /// <summary>Adds the scenarios with faults and the final search, and returns all scenarios.</summary>
    /// <remarks>For each scenario that doesn't apply to this declaration, the result gives the reason.</remarks>
    /// <param name="rules">The requirements that the lab's README states; they are only passed on.</param>
    public GeneratedScenarios Build(IReadOnlyList<Rule> rules)
    {
        Dictionary<string, string> reasonsForAbsence = [];
        foreach (var (fault, _) in NameEndings)
        {
            if (system.Faults.HasFlag(fault))
                Add(NameOf(system, fault), system.Parts.OneFault, new(fault), GeneratorTuning.TrialsOfOneFault);
            else
                reasonsForAbsence.Add(NameOf(system, fault), $"no node may suffer {nameof(Harm)}.{fault}");
        }

        string name = $"The_{system.Noun}_works_with_all_faults";
        var all = new ScenarioProfile(system.Faults) { HasCustomSteps = true };
        if (BitOperations.PopCount((uint)system.Faults) > 1)
            Add(name, system.Parts.AllFaults, all, GeneratorTuning.TrialsOfAllFaults);
        else
            reasonsForAbsence.Add(name, $"the {system.Noun} has fewer than two kinds of fault");
        Add("Search_in_all_situations", system.Parts.AllFaults, all with { IsFinalSearch = true }, GeneratorTuning.TrialsOfSearch);
        return new GeneratedScenarios(_scenarios, reasonsForAbsence, rules) { GroupSizes = system.GroupSizes };
    }

    private void Add(string name, string part, ScenarioProfile profile, int trials)
    {
        // Recovery is the fault-free time that servers without disks get before a crash; null for other servers.
        var longestWait = system.ProgressLimit + (system.Recovery ?? default);
        // The runner learns a handwritten test's settings from the [Scenario] attribute on its method. A generated test has no method, so
        // build the attribute here. Its location is the declaration's source file, without a line.
        var attribute = new ScenarioAttribute(system.Path, line: 0)
        {
            Part = part,
            Trials = trials,
            // By convention, the author lists the usual number of servers first. Only the final search also tries the other numbers.
            ServersFrom = [.. system.GroupSizes.Take(profile.IsFinalSearch ? int.MaxValue : 1)],
            LimitSeconds = TimeLimits.ScenarioSeconds + (int)(WaitsAtEnd * longestWait.TotalSeconds),
            // This is the test's body. system.Cluster is the instance of the declaration that was read to list the scenarios. Only its type
            // is used, because each trial needs a new instance with its own simulated world.
            Declared = async trial => await run(DeclaredSuite.Create(system.Cluster.GetType(), trial), profile),
        };
        _scenarios.Add((name, attribute));
    }
}

/// <summary>The settings that distinguish one generated scenario from the others.</summary>
/// <param name="Faults">The faults of the scenario. A node suffers only those that are also declared for it.</param>
/// <param name="Clients">The largest number of clients that call operations at once.</param>
internal sealed record ScenarioProfile(Harm Faults, int Clients = int.MaxValue)
{
    /// <summary>Whether the scenario also uses the custom steps that the lab's author has defined.</summary>
    public bool HasCustomSteps { get; init; }

    /// <summary>Whether this is the final search.</summary>
    /// <remarks>Only that scenario turns some trials into stress tests (see <see cref="SearchScale"/>). In a service, it also has more
    /// kinds of extra check at the end of a trial (see <see cref="SearchEndings"/>).</remarks>
    public bool IsFinalSearch { get; init; }

    /// <summary>Whether some trials use the <see cref="Pairs"/> strategy, which combines two faults or loads. The scenarios with one kind
    /// of fault don't, so that they stay simple.</summary>
    public bool HasPairs => IsFinalSearch || BitOperations.PopCount((uint)Faults) > 1;
}
