using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>Injects the fault <c>members</c> into a load test of <c>labs run</c>: at random moments, it adds a server to the group, removes
/// a member, or transfers the leadership.</summary>
/// <remarks>Only one change is in progress at a time, and the group alternates between its initial size and one member more. Other faults,
/// such as kills, can begin during a change. A removed server keeps running, so the members must cope with its requests.</remarks>
internal sealed class MemberChanger(RunningService service, RunRequest request, LoadRecord record)
{
    private static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(1000);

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
            record.End(change, reply is { IsCompletedSuccessfully: true, Result.Outcome: CommandOutcome.Done });
            (_inProgress, _next) = (null, record.Elapsed + (_random.NextDouble() * PauseMax));
        }
        else if (_next <= record.Elapsed && Draw([.. service.Working.Except(faultedServers)]) is var (name, server))
        {
            var begun = new MemberChange(name, server, service.Leaders.Contains(server), record.Elapsed)
            {
                HadFault = faultedServers.Count > 0 || !record.IsAnswered,
            };
            record.AddChange(begun);
            // The load test uses the clients below request.Clients. The client with that number is an extra one, reserved for changes.
            _inProgress = (begun, service.Clients.CallAsync(new CommandCall(name, [], server), request.Clients));
        }
    }

    // Picks a command and its target server. Returns null if no change is possible now, as when there is no working leader.
    private (string Name, int Server)? Draw(int[] working)
    {
        var members = service.Members;
        int[] workingMembers = [.. members.Intersect(working)];
        int[] leaders = [.. service.Leaders.Intersect(workingMembers)];
        if (leaders.Length == 0) return null;
        bool canTransfer = !service.Clients.Missing.ContainsKey(CommandCall.Transfer) && workingMembers.Length > 1;
        // Transfers and membership changes are both optional parts of the lab. If the submission has both, a third of the changes are
        // transfers.
        if (service.Clients.Missing.ContainsKey(CommandCall.Add) || (canTransfer && _random.Next(3) == 0))
            return canTransfer ? Any(CommandCall.Transfer, workingMembers.Except(leaders)) : null;
        if (members.Count <= request.Servers)
        {
            // Spares are the extra servers that can join the group. One that is started here becomes a candidate in a later call.
            service.StartSpares();
            return Any(CommandCall.Add, working.Except(members));
        }

        // Remove a member only if a majority of the remaining members are working. A quarter of the removals aim at the leader.
        int[] removable =
            [.. members.Where(member => workingMembers.Count(other => other != member) > (members.Count - 1) / 2)];
        return (_random.Next(4) == 0 ? Any(CommandCall.Remove, removable.Intersect(leaders)) : null)
            ?? Any(CommandCall.Remove, removable);
    }

    // Returns null if there are no servers to choose from.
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
