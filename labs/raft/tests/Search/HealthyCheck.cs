using System.Runtime.CompilerServices;

namespace Labs.RaftLab.Tests;

/// <summary>A scripted scenario that a search (a randomized test) reuses at the end of a trial, to check that its faults have not left the
/// servers slow or wasteful.</summary>
/// <remarks>The scenario runs on the servers as the search left them, after all faults have ended. So it must not assume an empty log or a
/// particular term.</remarks>
/// <param name="Servers">The group size for which the lab's README states the scenario's limits. The check runs only in a group of that
/// size. The value 0 marks the check of an idle group in <see cref="EndChecks"/>, which suits any size.</param>
/// <param name="Run">The scenario. Pass it as a method group, because <see cref="Name"/> is cut from the end of this argument's
/// text.</param>
/// <param name="Code">The source text of <paramref name="Run"/>, which the compiler fills in.</param>
internal sealed record HealthyCheck(int Servers, Func<RaftCluster, Task> Run, [CallerArgumentExpression(nameof(Run))] string Code = "")
{
    /// <summary>Whether the servers must first compact the log that the search has left, because the scenario limits the size of the saved
    /// state.</summary>
    public bool NeedsShortLog { get; init; }

    /// <summary>The name of the scenario's method, which the account of a failed trial shows.</summary>
    public string Name => Code[(Code.LastIndexOf('.') + 1)..];
}

/// <summary>Lists, for each search, the scenarios from which a trial may pick one as its <see cref="HealthyCheck"/>.</summary>
/// <remarks>The trial picks at random among those for its number of servers, so changing a list changes the trial that a seed
/// produces.</remarks>
internal static class HealthyChecks
{
    /// <summary>Returns the checks for <see cref="LeaseSearch"/>.</summary>
    /// <remarks>A leader that has begun a leadership transfer may do without a lease for the rest of its term. So a search with transfers
    /// can't demand that reads are answered at once.</remarks>
    public static HealthyCheck[] Leases(bool hasTransfers)
    {
        HealthyCheck letsGo = new(5, new LeaseScenarios().A_leader_without_a_majority_lets_its_follower_go);
        return hasTransfers ? [letsGo] : [new(3, new LeaseScenarios().A_leader_with_a_lease_answers_at_once), letsGo];
    }

    /// <summary>Returns the checks for the search of one part of the lab: B is log replication, D snapshots, E reads, and F
    /// transfers.</summary>
    public static HealthyCheck[] Of(char part) => part switch
    {
        'B' =>
        [
            new(3, new AgreementScenarios().A_command_is_sent_to_each_follower_once),
            new(3, new AgreementScenarios().Agreement_costs_few_messages),
            new(3, new AgreementScenarios().A_follower_gets_only_the_entries_that_it_lacks),
            new(5, new AgreementScenarios().A_minority_agrees_on_nothing),
        ],
        'D' =>
        [
            new(3, new SnapshotScenarios().Snapshots_keep_the_log_short) { NeedsShortLog = true },
            new(3, new SnapshotFaultScenarios().A_snapshot_is_sent_only_once_and_only_if_needed),
            new(3, new SnapshotRaceScenarios().Servers_that_are_up_to_date_get_no_snapshot),
        ],
        'E' =>
        [
            new(3, new ReadScenarios().A_leader_returns_a_read_index),
            new(5, new ReadScenarios().A_leader_returns_a_read_index),
            new(3, new ReadScenarios().Reads_share_their_requests_and_save_nothing),
        ],
        'F' =>
        [
            new(5, new TransferScenarios().The_chosen_server_leads_next),
            new(3, new TransferScenarios().A_target_that_lags_catches_up_first),
            new(3, new TransferScenarios().A_transfer_to_a_dead_server_is_given_up),
        ],
        _ => [],
    };
}
