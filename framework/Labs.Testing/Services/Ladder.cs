using System.Numerics;
using Labs.Simulation;

namespace Labs.Testing;

/// <summary>The scenarios of a declared service, from the simplest to the search.</summary>
internal static class Ladder
{
    // The end of a trial has many waits, each of which may take nearly the limit for progress.
    private const int WaitsAtEnd = 100;

    private static readonly (Harm Fault, string Name)[] Faults =
    [
        (Harm.Lose, "lost_messages"), (Harm.Hold, "late_messages"), (Harm.Duplicate, "duplicated_requests"), (Harm.Crash, "crashes"),
        (Harm.Pause, "pauses"), (Harm.Cut, "partitions"), (Harm.Drift, "drifting_clocks"), (Harm.Jump, "jumping_clocks"),
    ];

    /// <summary>Checks a declaration, and returns its scenarios and rules.</summary>
    /// <exception cref="DeclarationException">The declaration has a mistake.</exception>
    public static OwnScenarios Of(Declaration service)
    {
        service.Check();
        var facts = ModelWalk.Run(service);
        var (type, parts, allowed) = (service.Cluster.GetType(), service.Parts, service.Faults);
        List<(string, ScenarioAttribute)> scenarios =
        [
            Make("One_client_gets_right_answers", parts.WithoutFaults, new(Harm.None, Clients: 1), ServiceOdds.TrialsWithoutFaults),
            Make("Concurrent_clients_get_right_answers", parts.WithoutFaults, new(Harm.None), ServiceOdds.TrialsWithoutFaults),
            .. Faults.Where(one => allowed.HasFlag(one.Fault))
                .Select(one => Make(NameOf(one.Name), parts.OneFault, new(one.Fault), ServiceOdds.TrialsOfOneFault)),
        ];
        var absent = Faults.Where(one => !allowed.HasFlag(one.Fault))
            .ToDictionary(one => NameOf(one.Name), one => $"no node may suffer {nameof(Harm)}.{one.Fault}");
        if (BitOperations.PopCount((uint)allowed) > 1)
            scenarios.Add(Make(NameOf("all_faults"), parts.AllFaults, new(allowed) { HasOwnSteps = true }, ServiceOdds.TrialsOfAllFaults));
        else
            absent.Add(NameOf("all_faults"), "the service has fewer than two kinds of fault");
        var search = new Rung(allowed) { HasOwnSteps = true, IsSearch = true };
        scenarios.Add(Make("Search_in_all_situations", parts.AllFaults, search, ServiceOdds.TrialsOfSearch));
        return new OwnScenarios(scenarios, absent, service.Rules.All);

        (string, ScenarioAttribute) Make(string name, string part, Rung rung, int trials) => (
            name,
            new ScenarioAttribute
            {
                Part = part,
                Trials = trials,
                ServersFrom = [.. service.GroupSizes.Take(rung.IsSearch ? int.MaxValue : 1)],
                LimitSeconds =
                    TimeLimits.ScenarioSeconds + (int)(WaitsAtEnd * (service.ProgressLimit + (service.Recovery ?? default)).TotalSeconds),
                Declared = async trial =>
                    await new ServiceSearch(((IDeclared)DeclaredSuite.Create(type, trial)).Declaration, rung, facts).RunAsync(),
            });
    }

    /// <summary>Returns the name of the scenario that has only one kind of fault.</summary>
    public static string NameOf(Harm fault) => NameOf(Faults.First(one => one.Fault == fault).Name);

    private static string NameOf(string fault) => $"The_service_works_with_{fault}";
}

/// <summary>The faults and clients of one scenario of the ladder.</summary>
/// <param name="Faults">The faults, as far as the nodes can suffer them.</param>
/// <param name="Clients">The largest number of clients that call operations.</param>
internal sealed record Rung(Harm Faults, int Clients = int.MaxValue)
{
    /// <summary>Whether the steps that the lab has added are drawn.</summary>
    public bool HasOwnSteps { get; init; }

    /// <summary>Whether trials can be large, and can have any ending.</summary>
    public bool IsSearch { get; init; }
}
