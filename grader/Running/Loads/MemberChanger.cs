using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>Injects the fault <c>members</c> into a load test of <c>labs run</c>: at random moments, it adds a server to the group, removes
/// a member, or transfers the leadership.</summary>
/// <remarks>
/// <para>The group starts with <c>request.Servers</c> members, and alternates between that size and one member more. The added server is a
/// <i>spare</i>, an extra server that the run has for this purpose, or a server that was removed earlier. A removed server keeps running,
/// so the members must cope with its requests.</para>
/// <para>A client requests each change through the student's code. Only one change is in progress at a time, but other faults, such as
/// kills, can begin during it. The changes go into <paramref name="record"/>, which measures their outages and provides the clock.</para>
/// </remarks>
internal sealed class MemberChanger(RunningService service, RunRequest request, LoadRecord record)
{
    // The longest random wait between the end of one change and the next change.
    private static readonly TimeSpan RestMax = TimeSpan.FromMilliseconds(1000);

    private readonly Random _random = new();
    private (MemberChange Change, Task<CommandReply> Reply)? _inProgress;

    // When the next change is due, measured from the start of the load test.
    private TimeSpan _next;

    /// <summary>Records the end of the change in progress, or begins a new change if one is due. The caller polls this method.</summary>
    /// <param name="faultedServers">The servers that are killed, paused or cut off at the moment.</param>
    public void Step(IReadOnlySet<int> faultedServers)
    {
        if (_inProgress is var (change, reply))
        {
            if (!reply.IsCompleted) return;
            record.End(change, isDone: reply is { IsCompletedSuccessfully: true, Result.Outcome: CommandOutcome.Done });
            (_inProgress, _next) = (null, record.Elapsed + (_random.NextDouble() * RestMax));
        }
        else if (_next <= record.Elapsed && Draw([.. service.Working.Except(faultedServers)]) is var (name, server))
        {
            var begun = new MemberChange(name, server, HitLeader: service.Leaders.Contains(server), At: record.Elapsed)
            {
                // IsAnswered is false until the service has recovered from the latest fault, even if that fault has ended.
                HadFault = faultedServers.Count > 0 || !record.IsAnswered,
            };
            record.AddChange(begun);
            // The load test uses the clients below request.Clients. The client with that number is an extra one, reserved for changes.
            _inProgress = (begun, service.Clients.CallAsync(new CommandCall(name, Arguments: [], server), client: request.Clients));
        }
    }

    // Picks a command and its target server. Returns null if no change is possible now, as when there is no working leader. A working
    // server is one that is up and ready, and has no fault.
    private (string Name, int Server)? Draw(int[] working)
    {
        // Members is the group as the latest leader has reported it. Leaders can hold several servers, since a deposed leader may not know.
        var members = service.Members;
        int[] workingMembers = [.. members.Intersect(working)];
        int[] leaders = [.. service.Leaders.Intersect(workingMembers)];
        if (leaders.Length == 0) return null;
        // Transfers and membership changes are optional parts of the lab. Missing holds the commands that the submission lacks.
        bool canTransfer = !service.Clients.Missing.ContainsKey(CommandCall.Transfer) && workingMembers.Length > 1;
        // If the submission has both parts, a third of the changes are transfers.
        if (service.Clients.Missing.ContainsKey(CommandCall.Add) || (canTransfer && _random.Next(3) == 0))
            return canTransfer ? Any(CommandCall.Transfer, workingMembers.Except(leaders)) : null;
        if (members.Count <= request.Servers)
        {
            // Start the spares that have never run. They are not yet in "working", so only a later call can pick them.
            service.StartSpares();
            return Any(CommandCall.Add, working.Except(members));
        }

        // Remove a member only if a majority of the remaining members are working. A quarter of the removals aim at the leader.
        int[] removable = [.. members.Where(member => workingMembers.Count(other => other != member) > (members.Count - 1) / 2)];
        return (_random.Next(4) == 0 ? Any(CommandCall.Remove, removable.Intersect(leaders)) : null)
            ?? Any(CommandCall.Remove, removable);
    }

    // Pairs the command with a random one of the servers. Returns null if there are no servers to choose from.
    private (string Name, int Server)? Any(string name, IEnumerable<int> servers) =>
        servers.ToArray() is [_, ..] all ? (name, all[_random.Next(all.Length)]) : null;
}

/// <summary>A membership change or leadership transfer during a load test, and its outcome.</summary>
/// <param name="Name">The name of its command: add, remove or transfer.</param>
/// <param name="Server">The server that is added, is removed, or gets the leadership.</param>
/// <param name="HitLeader">Whether the server was the leader.</param>
/// <param name="At">When the change began, measured from the start of the load test.</param>
internal sealed record MemberChange(string Name, int Server, bool HitLeader, TimeSpan At)
{
    /// <summary>When the command ended, measured like <see cref="At"/>; null while it is in progress.</summary>
    public TimeSpan? Until { get; set; }

    /// <summary>Whether the service has confirmed that the change succeeded.</summary>
    public bool IsDone { get; set; }

    /// <summary>Whether another fault overlapped with the change, so that the outage may have another cause.</summary>
    public bool HadFault { get; set; }

    /// <summary>The longest time in which no operation returned, from the start of the change until the first return of an operation that
    /// was called after the change ended.</summary>
    public TimeSpan Outage { get; set; }
}
