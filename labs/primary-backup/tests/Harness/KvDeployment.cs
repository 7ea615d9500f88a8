namespace Labs.PrimaryBackupLab.Tests;

/// <summary>Tells <c>labs run</c> how to run a submission as real processes instead of in the simulator: one view service (the
/// coordinator), and synchronous servers of which two have the data.</summary>
/// <remarks>The servers ping the view service, which names one of them as the primary and one as the backup. Each such choice is a numbered
/// <see cref="View"/>. The <c>Start</c> methods create the submission's objects with <c>subject.Create</c>, whose arguments must match the
/// constructors that the lab's README prescribes.</remarks>
public sealed class KvDeployment : Deployment
{
    /// <summary>The specification against which the clients' results are checked: get, put and append.</summary>
    public override SequentialModel Model => SequentialModel.Kv;

    /// <summary>The name of the view service's process, from which <c>CoordinatorAddress</c> is derived.</summary>
    public override string Coordinator => "view";

    /// <summary>The faults that the user may inject, each with the scenarios to suggest for simulating it, simplest first.</summary>
    public override IReadOnlyDictionary<FaultKind, IReadOnlyList<string>> Faults { get; } =
        new Dictionary<FaultKind, IReadOnlyList<string>>
        {
            [FaultKind.Kill] =
            [
                nameof(FailoverScenarios.The_backup_takes_over_with_all_answered_operations),
                nameof(FailoverScenarios.The_service_survives_repeated_crashes),
            ],
            [FaultKind.Pause] = [nameof(OldPrimaryScenarios.A_replaced_primary_that_resumes_does_no_harm)],
            [FaultKind.Cut] =
            [
                nameof(OldPrimaryScenarios.A_primary_that_is_cut_off_completes_no_operation),
                nameof(FaultScenarios.Operations_stay_linearizable_while_links_fail_one_way),
            ],
        };

    /// <summary>The fault-free time that the service needs between two faults, to replace a dead server and copy the data to the new
    /// backup.</summary>
    public override TimeSpan? Recovery => 3.Seconds();

    /// <summary>Starts the submission's server, and returns a function that describes its current role to the user.</summary>
    /// <remarks>A server has no method that tells its role. So this method polls the view service, and looks for the server in the
    /// view.</remarks>
    public override Func<ServerStatus> StartServer(Subject subject, INode node)
    {
        var address = ServerAddress(node.Id);
        // A server picks a new identity (a life) at each start, and the view may still name an earlier life at this address, whose data are
        // gone. Only the server's pings reveal its identity, so WatchedNode intercepts them.
        ServerId? currentLife = null;
        var watched = new WatchedNode(node, CoordinatorAddress, ping => currentLife = ping.Server);
        _ = subject.Create<IServer>(watched, address, CoordinatorAddress, ReplicationMode.Synchronous);
        var viewService = node.Connect(CoordinatorAddress);
        var view = View.None;
        // Pace.Death serves as the call's timeout. Without a reply, the call returns null, and the last known view is kept.
        node.Every(Pace.Ping, async () => view = await viewService.CallAsync(new GetView(), Pace.Death) ?? view);
        return () => view switch
        {
            { Primary: { } primary } when primary == currentLife =>
                new ServerStatus($"is the primary of view {view.Number}", IsLeader: true),
            { Backup: { } backup } when backup == currentLife => new ServerStatus($"is the backup of view {view.Number}"),
            _ when view.Primary?.Address == address =>
                new ServerStatus($"has restarted empty; view {view.Number} still has its earlier life as primary"),
            _ when view.Backup?.Address == address =>
                new ServerStatus($"has restarted empty; view {view.Number} still has its earlier life as backup"),
            _ => new ServerStatus($"is idle in view {view.Number}"),
        };
    }

    public override void StartCoordinator(Subject subject, INode node) => subject.Create<IViewService>(node);

    /// <summary>Creates the submission's clerk (client library), and returns a function that carries out one operation with it.</summary>
    /// <remarks>The clerk doesn't need <paramref name="servers"/>, because it asks the view service for the primary.</remarks>
    public override Func<Operation, Task<Operation>> StartClient(Subject subject, INode node, IReadOnlyList<string> servers)
    {
        var clerk = subject.Create<IClerk>(node, CoordinatorAddress);
        return KvOperations(clerk.GetAsync, clerk.PutAsync, clerk.AppendAsync);
    }
}
