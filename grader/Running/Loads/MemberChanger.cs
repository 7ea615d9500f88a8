using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>Adds and removes members and transfers the leadership at random moments, one change after the other.</summary>
/// <remarks>The group has its first size or one member more. Other faults can begin during a change. A removed server keeps running, so the
/// members must cope with its requests.</remarks>
internal sealed class MemberChanger(RunningService service, RunRequest request, LoadRecord record)
{
    private static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(1000);

    private readonly Random _random = new();
    private (MemberChange Change, Task<CommandReply> Reply)? _running;
    private TimeSpan _next;

    /// <summary>Records the end of a change, and sometimes begins a new one.</summary>
    public void Step(IReadOnlySet<int> hit)
    {
        if (_running is var (change, reply))
        {
            if (!reply.IsCompleted) return;
            record.End(change, reply is { IsCompletedSuccessfully: true, Result.Outcome: CommandOutcome.Done });
            (_running, _next) = (null, record.Elapsed + (_random.NextDouble() * PauseMax));
        }
        else if (_next <= record.Elapsed && Draw([.. service.Working.Except(hit)]) is var (name, server))
        {
            var begun = new MemberChange(name, server, service.Leaders.Contains(server), record.Elapsed)
            {
                HadFault = hit.Count > 0 || !record.IsAnswered,
            };
            record.AddChange(begun);
            // The load leaves out the last client.
            _running = (begun, service.Clients.CallAsync(new CommandCall(name, [], server), request.Clients));
        }
    }

    private (string Name, int Server)? Draw(int[] working)
    {
        var members = service.Members;
        int[] active = [.. members.Intersect(working)];
        int[] leaders = [.. service.Leaders.Intersect(active)];
        if (leaders.Length == 0) return null;
        bool canTransfer = !service.Clients.Missing.ContainsKey(CommandCall.Transfer) && active.Length > 1;
        if (service.Clients.Missing.ContainsKey(CommandCall.Add) || (canTransfer && _random.Next(3) == 0))
            return canTransfer ? Any(CommandCall.Transfer, active.Except(leaders)) : null;
        if (members.Count <= request.Servers)
        {
            service.StartSpares();
            return Any(CommandCall.Add, working.Except(members));
        }

        // A majority of the remaining members must be working.
        int[] removable = [.. members.Where(member => active.Count(other => other != member) > (members.Count - 1) / 2)];
        return (_random.Next(4) == 0 ? Any(CommandCall.Remove, removable.Intersect(leaders)) : null) ?? Any(CommandCall.Remove, removable);
    }

    private (string Name, int Server)? Any(string name, IEnumerable<int> servers) =>
        servers.ToArray() is [_, ..] all ? (name, all[_random.Next(all.Length)]) : null;
}

/// <summary>A change of the members or of the leader during a load.</summary>
/// <param name="Name">The name of its command: add, remove or transfer.</param>
/// <param name="Server">The server that is added, is removed, or gets the leadership.</param>
/// <param name="HitLeader">Whether the server was the leader.</param>
/// <param name="At">The time since the start of the load.</param>
internal sealed record MemberChange(string Name, int Server, bool HitLeader, TimeSpan At)
{
    /// <summary>The time at which its command ended; null while it runs.</summary>
    public TimeSpan? Until { get; set; }

    /// <summary>Whether the service has confirmed it.</summary>
    public bool IsDone { get; set; }

    /// <summary>Whether another fault lasted or began during it, so that its outage may have another cause.</summary>
    public bool HadFault { get; set; }

    /// <summary>The longest time without an answer, from its beginning to the first return of an operation that began after its
    /// end.</summary>
    public TimeSpan Outage { get; set; }
}
