namespace Labs.BroadcastLab.Tests;

/// <summary>The scenarios besides those that <see cref="BroadcastProtocol"/> brings. Each checks the rules up to its part.</summary>
public sealed class Scenarios
{
    private const int CutHours = 12;
    private const int AwakeMinutesMax = 60;
    private const int CallsDuringCutMax = 25_000;
    private const int EarlierValues = 600;
    private const int MeasuredValues = 30;

    // The values of a search are smaller.
    private const int FirstValue = 1_000_000;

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

    /// <summary>A server that is silent for minutes or hours may still be correct. This finds senders and relays that give up, or that
    /// pause ever longer.</summary>
    [Scenario(Part = "A", LimitSeconds = (CutHours + 2) * 3600, ChangedIn = "1.6.0")]
    public async Task A_server_that_was_cut_off_for_minutes_catches_up(BroadcastProtocol protocol)
    {
        var random = protocol.RandomFor(round: 0);
        var servers = protocol.Shuffled(random);
        protocol.Isolate(servers[0]);

        // Only one server can bring the value across the cut: its sender, or a relay whose sender has stopped.
        bool needsRelay = random.Next(2) == 0;
        protocol.World.Announce(needsRelay
            ? "a server is cut off for hours; another broadcasts a value, and stops for good after 15 s"
            : "a server broadcasts a value while it is cut off, and stays cut off for hours");
        var sender = needsRelay ? servers[1] : servers[0];
        await protocol.BroadcastAsync(sender, 7);
        await protocol.PassAsync(15.Seconds());
        if (needsRelay)
            sender.Stop();

        await PassHoursAsync(protocol);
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
    [Scenario(Part = "C", ChangedIn = "1.8.0")]
    public async Task An_answer_does_not_overtake_its_question(BroadcastProtocol protocol)
    {
        var servers = protocol.Shuffled(protocol.RandomFor(round: 0));
        protocol.World.Announce("a server is cut off during one broadcast, and is back just before another server answers it");
        protocol.Isolate(servers[2]);
        await protocol.BroadcastAsync(servers[0], 7);
        await protocol.PassUntilAsync(15.Seconds(), () => protocol.Deliveries.At(servers[1].Id).Count > 0);
        await protocol.PassAsync(2.Milliseconds());
        protocol.Reconnect(servers[2]);
        await protocol.BroadcastAsync(servers[1], 3);
        await protocol.FinishAsync();

        protocol.World.Announce("a server is cut off during one broadcast, and is back for only 5 ms when another answers it");
        protocol.Isolate(servers[2]);
        await protocol.BroadcastAsync(servers[0], 8);
        await protocol.PassUntilAsync(15.Seconds(), () => protocol.Deliveries.Find(8, at: servers[1].Id) is not null);
        await protocol.PassAsync(2.Milliseconds());
        protocol.Reconnect(servers[2]);
        await protocol.BroadcastAsync(servers[1], 4);
        // The moment is so short that it doesn't help to hold the answer back for a fixed time.
        await protocol.PassAsync(5.Milliseconds());
        protocol.Isolate(servers[2]);
        await protocol.PassAsync(15.Seconds());
        await protocol.FinishAsync();
    }

    /// <summary>Many broadcasts without faults. This finds messages that grow with the number of earlier values.</summary>
    [Scenario(Part = "C", LimitSeconds = 1000)]
    public async Task Search_in_the_size_of_messages(BroadcastProtocol protocol)
    {
        await protocol.SearchAsync(Harm.None);
        await BroadcastChainAsync(protocol, FirstValue, EarlierValues);

        long before = protocol.Network.Bytes;
        await BroadcastChainAsync(protocol, FirstValue + EarlierValues, MeasuredValues);
        long bytes = (protocol.Network.Bytes - before) / MeasuredValues;
        Rules.FewBytes.Check(protocol.World, bytes, $"bytes for each of the last {MeasuredValues} values");
    }

    // The servers run for an hour, or until they have made very many attempts. Then they are paused, so that more hours cost nothing.
    private static async Task PassHoursAsync(BroadcastProtocol protocol)
    {
        for (int minute = 0; minute < AwakeMinutesMax && protocol.Network.Calls < CallsDuringCutMax; minute++)
            await protocol.PassAsync(60.Seconds());

        var correct = protocol.Servers.Where(server => server.IsUp).ToList();
        correct.ForEach(server => server.Node.Pause());
        await protocol.PassAsync(TimeSpan.FromHours(CutHours));
        correct.ForEach(server => server.Node.Resume());
        await protocol.PassAsync(60.Seconds());
    }

    // The servers take turns. Each waits up to a second for the last value, so that all earlier values precede the new one.
    private static async Task BroadcastChainAsync(BroadcastProtocol protocol, int first, int count)
    {
        for (int value = first; value < first + count; value++)
        {
            await protocol.BroadcastAsync(protocol.Servers[value % protocol.Servers.Count], value);
            int next = (value + 1) % protocol.Servers.Count;
            for (int poll = 0; poll < 20 && protocol.Deliveries.Find(value, at: next) is null; poll++)
                await protocol.PassAsync(50.Milliseconds());
        }

        await protocol.FinishAsync();
    }
}
