namespace Labs.BroadcastLab.Tests;

/// <summary>The scenarios besides those that <see cref="BroadcastProtocol"/> brings. Each checks the rules up to its part.</summary>
public sealed class Scenarios
{
    /// <summary>The run of the handout's diagram. This finds servers that don't pass a value on, or that try it only once.</summary>
    [Scenario(Part = "A")]
    public async Task A_value_outlives_its_sender(BroadcastProtocol protocol)
    {
        var servers = protocol.Shuffled(protocol.RandomFor(round: 0));
        protocol.Isolate(servers[2]);
        await protocol.BroadcastAsync(servers[0], 7);
        await protocol.BroadcastAsync(servers[1], 3);
        await protocol.PassAsync(2.Seconds());
        servers[0].Stop();
        await protocol.FinishAsync();
    }

    /// <summary>A server that is silent for minutes may still be correct. This finds senders that give up, or pause ever longer.</summary>
    [Scenario(Part = "A", LimitSeconds = 600)]
    public async Task A_server_that_was_cut_off_for_minutes_catches_up(BroadcastProtocol protocol)
    {
        var random = protocol.RandomFor(round: 0);
        var servers = protocol.Shuffled(random);
        protocol.Isolate(servers[0]);
        await protocol.BroadcastAsync(servers[1], 7);
        await protocol.PassAsync(random.Next(120, 300).Seconds());
        await protocol.FinishAsync();
    }

    /// <summary>All faults together, with only the rules of reliable broadcast.</summary>
    [Scenario(Part = "A", ServersFrom = [3, 4, 5])]
    public Task Search_in_reliable_broadcast(BroadcastProtocol protocol) => protocol.SearchAsync(BroadcastProtocol.Faults);

    /// <summary>A value reaches only a minority, several times, and these servers then stop. None of them may have delivered it.</summary>
    [Scenario(Part = "B", ServersFrom = [3, 5, 5])]
    public async Task A_minority_that_stops_has_delivered_nothing_on_its_own(BroadcastProtocol protocol)
    {
        var minority = protocol.Draw(protocol.RandomFor(round: 0), protocol.Majority - 1);
        var majority = protocol.Except(minority);
        protocol.Profile = protocol.Reliable with { DuplicateRequestPerMille = 700 };
        protocol.Partition(minority, majority);
        await protocol.BroadcastAsync(minority[0], 7);
        await protocol.BroadcastAsync(majority[0], 3);
        await protocol.PassAsync(30.Seconds());
        foreach (var server in minority)
            server.Stop();
        await protocol.FinishAsync();
    }

    /// <summary>All faults together. Servers often stop right after a delivery.</summary>
    [Scenario(Part = "B", ServersFrom = [3, 4, 5, 5])]
    public Task Search_in_uniform_broadcast(BroadcastProtocol protocol) => protocol.SearchAsync(BroadcastProtocol.Faults);

    /// <summary>A server misses a question, and is back just in time for the answer. It must deliver the question first.</summary>
    [Scenario(Part = "C")]
    public async Task An_answer_does_not_overtake_its_question(BroadcastProtocol protocol)
    {
        var servers = protocol.Shuffled(protocol.RandomFor(round: 0));
        protocol.Isolate(servers[2]);
        await protocol.BroadcastAsync(servers[0], 7);
        await protocol.PassUntilAsync(15.Seconds(), () => protocol.Deliveries.At(servers[1].Id).Count > 0);
        await protocol.PassAsync(2.Milliseconds());
        protocol.Reconnect(servers[2]);
        await protocol.BroadcastAsync(servers[1], 3);
        await protocol.FinishAsync();
    }

    /// <summary>Many broadcasts without faults. This finds messages that grow with the number of earlier values.</summary>
    [Scenario(Part = "C")]
    public Task Search_in_the_size_of_messages(BroadcastProtocol protocol) => protocol.SearchAsync(Harm.None);
}
