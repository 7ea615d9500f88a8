using static Labs.KvRaftLab.Tests.DeployedRaft;

namespace Labs.KvRaftLab.Tests;

/// <summary>Asks the leader of real servers to transfer its leadership or to change the members, until that has happened.</summary>
/// <param name="node">The operator's node.</param>
/// <param name="servers">The addresses of all servers, including spares.</param>
/// <param name="perform">Carries out an operation with the student's clerk.</param>
public sealed class GroupOperator(INode node, IReadOnlyList<string> servers, Func<Operation, Task<Operation>> perform)
{
    private static readonly TimeSpan Patience = 20.Seconds();
    private static readonly TimeSpan CallTimeout = 200.Milliseconds();
    private static readonly TimeSpan Pause = 10.Milliseconds();

    // A leader accepts no commands during a transfer, so one that fails must not be repeated at once.
    private static readonly TimeSpan TransferPause = 2.Seconds();

    // No key reaches this version, so the put passes through the log and changes nothing.
    private static readonly Operation EmptyPut = new(0, OperationKind.Put, "operator", 0, null) { Value = "", Version = long.MaxValue };

    /// <summary>Carries out a transfer, an addition or a removal.</summary>
    public async Task<CommandReply> DoAsync(CommandCall call)
    {
        var (server, start) = (call.Server!.Value, node.Clock.GetTimestamp());
        var nextTransfer = TimeSpan.Zero;
        for (; Elapsed() < Patience; await node.Delay(Pause))
        {
            if (await FindLeaderAsync() is not { } leader)
                continue;
            if (Objection(call.Name, server, leader) is { } objection)
                return new CommandReply(CommandOutcome.Invalid, objection);
            if (Result(call.Name, server, leader) is { } result)
                return new CommandReply(CommandOutcome.Done, $"done: {result} ({Elapsed().TotalMilliseconds:0.0} ms)");
            if (call.Name != CommandCall.Transfer)
            {
                await ChangeAsync(leader, Wanted(call.Name, server, leader));
            }
            else if (Elapsed() >= nextTransfer)
            {
                nextTransfer = Elapsed() + TransferPause;
                await AskAsync(leader.Server, new GroupRequest(leader.Term, Successor: server));
            }
        }

        return new CommandReply(
            CommandOutcome.NotDone, $"{call.Name} {server} is not confirmed after {Patience.TotalSeconds} s; 'status' shows the servers");

        TimeSpan Elapsed() => node.Clock.GetElapsedTime(start);
    }

    private static int[] Wanted(string name, int server, GroupReply leader) =>
        [.. (name == CommandCall.Add ? leader.Members.Union([server]) : leader.Members.Except([server])).Order()];

    private static string? Objection(string name, int server, GroupReply leader) => name switch
    {
        CommandCall.Transfer when !leader.Members.Contains(server) => $"server {server} is not a member; first write add {server}",
        CommandCall.Remove when Wanted(name, server, leader) is [] => $"server {server} is the last member; first add another one",
        _ => null,
    };

    private static string? Result(string name, int server, GroupReply leader)
    {
        if (name == CommandCall.Transfer)
            return leader.Server == server ? $"server {server} is the leader" : null;
        return leader is { HasCommitted: true, IsPending: false } && Wanted(name, server, leader).SequenceEqual(leader.Members)
            ? $"the members are {string.Join(", ", leader.Members)}"
            : null;
    }

    private async Task ChangeAsync(GroupReply leader, int[] wanted)
    {
        // A new leader must commit a command before it may change the members.
        if (!leader.HasCommitted)
            await perform(EmptyPut);
        else if (!leader.IsPending)
            await AskAsync(leader.Server, new GroupRequest(leader.Term, Members: wanted));
    }

    // A leader that was cut off may not know that it has a successor.
    private async Task<GroupReply?> FindLeaderAsync() =>
        (await Task.WhenAll(servers.Select((_, server) => AskAsync(server, new GroupRequest()))))
        .Where(reply => reply is { IsLeader: true })
        .MaxBy(reply => reply!.Term);

    private Task<GroupReply?> AskAsync(int server, GroupRequest request) => node.Connect(servers[server]).CallAsync(request, CallTimeout);
}
