using static Labs.KvRaftLab.Tests.DeployedRaft;

namespace Labs.KvRaftLab.Tests;

/// <summary>Carries out the commands <c>transfer</c>, <c>add</c> and <c>remove</c> on a group of real server processes (<c>lab
/// run</c>).</summary>
/// <remarks>
/// <para>Requests can be lost and leaders can change at any time, so this is a reconciliation loop: find the leader, compare its state with
/// the goal, and ask it for the next step, until the goal is reached or time runs out.</para>
/// <para>On each server, <see cref="DeployedRaft"/> answers a <see cref="GroupRequest"/> with its state. An empty request only asks for
/// that state. A request with a term also starts a transfer or a change, provided that the server still leads in that term. In the reply,
/// <c>HasCommitted</c> says that the leader has applied an entry of its own term, and <c>IsPending</c> that its latest change of the
/// members is not applied yet.</para>
/// </remarks>
/// <param name="node">The client node from which the operator sends its requests.</param>
/// <param name="servers">The addresses of all servers, including spares, indexed by server number.</param>
/// <param name="perform">Carries out a get or put with the student's client library.</param>
public sealed class GroupOperator(INode node, IReadOnlyList<string> servers, Func<Operation, Task<Operation>> perform)
{
    private static readonly TimeSpan Patience = 20.Seconds();
    private static readonly TimeSpan CallTimeout = 200.Milliseconds();
    private static readonly TimeSpan PollInterval = 10.Milliseconds();

    // A leader accepts no commands during a transfer, so retrying a failed transfer at once would keep the service blocked.
    private static readonly TimeSpan TransferRetryInterval = 2.Seconds();

    // No key reaches this version, so the put passes through the log and changes nothing. The zeros and the null fill in a client number
    // and times, which only a recorded history needs.
    private static readonly Operation NoOpPut = new(0, OperationKind.Put, "operator", 0, null) { Value = "", Version = long.MaxValue };

    /// <summary>Transfers the leadership to the call's server, or adds or removes that server, and waits until the leader confirms
    /// it.</summary>
    public async Task<CommandReply> RunCommandAsync(CommandCall call)
    {
        var (server, start) = (call.Server!.Value, node.Clock.GetTimestamp());
        var nextTransfer = TimeSpan.Zero;
        for (; Elapsed() < Patience; await node.Delay(PollInterval))
        {
            if (await FindLeaderAsync() is not { } leader)
                continue;
            if (FindObjection(call.Name, server, leader) is { } objection)
                return new CommandReply(CommandOutcome.Invalid, objection);
            if (Result(call.Name, server, leader) is { } result)
                return new CommandReply(CommandOutcome.Done, $"done: {result} ({Elapsed().TotalMilliseconds:0.0} ms)");
            if (call.Name != CommandCall.Transfer)
            {
                await AdvanceMembershipChangeAsync(leader, WantedMembers(call.Name, server, leader));
            }
            else if (Elapsed() >= nextTransfer)
            {
                nextTransfer = Elapsed() + TransferRetryInterval;
                await AskAsync(leader.Server, new GroupRequest(leader.Term, Successor: server));
            }
        }

        return new CommandReply(
            CommandOutcome.NotDone, $"{call.Name} {server} is not confirmed after {Patience.TotalSeconds} s; 'status' shows the servers");

        TimeSpan Elapsed() => node.Clock.GetElapsedTime(start);
    }

    private static int[] WantedMembers(string command, int server, GroupReply leader) =>
        [.. (command == CommandCall.Add ? leader.Members.Union([server]) : leader.Members.Except([server])).Order()];

    // Returns the reason why the command is invalid, or null if it can be carried out.
    private static string? FindObjection(string command, int server, GroupReply leader) => command switch
    {
        CommandCall.Transfer when !leader.Members.Contains(server) => $"server {server} is not a member; first write add {server}",
        CommandCall.Remove when WantedMembers(command, server, leader) is [] =>
            $"server {server} is the last member; first add another one",
        _ => null,
    };

    // Returns a description of the outcome, or null if the goal isn't reached yet. A leader reports new members as soon as the change is in
    // its log, so matching members count only once they are known to be committed.
    private static string? Result(string command, int server, GroupReply leader)
    {
        if (command == CommandCall.Transfer)
            return leader.Server == server ? $"server {server} is the leader" : null;
        return leader is { HasCommitted: true, IsPending: false } && WantedMembers(command, server, leader).SequenceEqual(leader.Members)
            ? $"the members are {string.Join(", ", leader.Members)}"
            : null;
    }

    private async Task AdvanceMembershipChangeAsync(GroupReply leader, int[] wanted)
    {
        // Raft accepts a change only after the leader has committed an entry of its own term, and only one change at a time. An idle leader
        // may have no such entry, so give it one.
        if (!leader.HasCommitted)
            await perform(NoOpPut);
        else if (!leader.IsPending)
            await AskAsync(leader.Server, new GroupRequest(leader.Term, Members: wanted));
    }

    // Returns null if no server claims to lead. A leader that was cut off may not know of its successor, so the highest term wins.
    private async Task<GroupReply?> FindLeaderAsync() =>
        (await Task.WhenAll(servers.Select((_, server) => AskAsync(server, new GroupRequest()))))
        .Where(reply => reply is { IsLeader: true })
        .MaxBy(reply => reply!.Term);

    // Returns null if no reply comes in time.
    private Task<GroupReply?> AskAsync(int server, GroupRequest request) => node.Connect(servers[server]).CallAsync(request, CallTimeout);
}
