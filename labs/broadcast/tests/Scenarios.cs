namespace Labs.BroadcastLab.Tests;

/// <summary>Handwritten tests of reliable (part A), uniform (B) and causal (C) broadcast, for situations that the scenarios generated from
/// <see cref="BroadcastProtocol"/> may miss.</summary>
/// <remarks>
/// <para>They need few assertions, because the <c>protocol</c> checks the rules of the scenario's part and of earlier parts. It checks the
/// safety rules at each delivery. <c>FinishAsync</c> repairs all faults except stopped servers, and then checks that the <i>correct</i>
/// servers (those that never stop) deliver every required value in time. <c>SearchAsync</c> makes random broadcasts under random faults of
/// the given kinds, and ends with the same check.</para>
/// <para>The broadcast values are arbitrary, but none may be used twice in a trial. There are three servers, unless the seed picks a number
/// from <c>ServersFrom</c>. <c>LimitSeconds</c> caps a trial's virtual time.</para>
/// </remarks>
public sealed class Scenarios
{
    // During the long cut, the servers run until they reach either maximum, and are then paused for CutHours.
    private const int CutHours = 12;
    private const int UnpausedMinutesMax = 60;
    private const int CallsDuringCutMax = 25_000;

    // The numbers of values that are broadcast before and while the bytes are counted. There must be so many earlier values that messages
    // which list them all break Rules.FewBytes.
    private const int EarlierValues = 600;
    private const int MeasuredValues = 30;

    // The first value for BroadcastChainAsync, which is above the values that SearchAsync uses.
    private const int FirstChainValue = 1_000_000;

    /// <summary>A sender reaches only one of its two peers and then stops, as in the README's diagram. The other peer must still deliver
    /// the value.</summary>
    /// <remarks>This finds servers that don't pass a value on, or that try only once.</remarks>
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

    /// <summary>A server that is cut off for hours is still correct, so values must cross the cut once it heals.</summary>
    /// <remarks>This finds senders and relays that give up, or whose pauses between retries grow without limit.</remarks>
    [Scenario(Part = "A", LimitSeconds = (CutHours + 2) * 3600, ChangedIn = "1.6.0")]
    public async Task A_server_that_was_cut_off_for_minutes_catches_up(BroadcastProtocol protocol)
    {
        var random = protocol.RandomFor(round: 0);
        var servers = protocol.Shuffled(random);
        protocol.Isolate(servers[0]);

        // Either the isolated server is the sender, and must keep retrying. Or another server sends and then stops, so that only the third
        // server can relay the value. Either way, a single server is responsible for getting the value across.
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

    /// <summary>Random broadcasts under all faults together, checked only against the rules of reliable broadcast.</summary>
    [Scenario(Part = "A", ServersFrom = [3, 4, 5])]
    public Task Search_in_reliable_broadcast(BroadcastProtocol protocol) => protocol.SearchAsync(BroadcastProtocol.Faults);

    /// <summary>A value reaches only a minority of the servers, which then stop. None of them may have delivered it, because the correct
    /// servers will never get it.</summary>
    /// <remarks>Most requests are duplicated, which catches servers that count the copies of a value instead of its holders.</remarks>
    [Scenario(Part = "B", ServersFrom = [3, 5, 5])]
    public async Task A_minority_that_stops_has_delivered_nothing_on_its_own(BroadcastProtocol protocol)
    {
        // Pick the largest possible minority at random.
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

    /// <summary>Random broadcasts under all faults together. Servers often stop right after a delivery, which tests uniform
    /// agreement.</summary>
    [Scenario(Part = "B", ServersFrom = [3, 4, 5, 5])]
    public Task Search_in_uniform_broadcast(BroadcastProtocol protocol) => protocol.SearchAsync(BroadcastProtocol.Faults);

    /// <summary>A server misses a question, and is reconnected just in time to get the answer. It must deliver the question
    /// first.</summary>
    /// <remarks>Server 0 of the shuffled list broadcasts the question. Server 1 delivers it and then broadcasts the answer, so the question
    /// causally precedes the answer. Server 2 is the one that is cut off.</remarks>
    [Scenario(Part = "C", ChangedIn = "1.8.0")]
    public async Task An_answer_does_not_overtake_its_question(BroadcastProtocol protocol)
    {
        var servers = protocol.Shuffled(protocol.RandomFor(round: 0));
        protocol.World.Announce("a server is cut off during one broadcast, and is back just before another server answers it");
        protocol.Isolate(servers[2]);
        await protocol.BroadcastAsync(servers[0], 7);
        // Wait until server 1 has delivered the question. If the time runs out, PassUntilAsync just returns.
        await protocol.PassUntilAsync(15.Seconds(), () => protocol.Deliveries.At(servers[1].Id).Count > 0);
        await protocol.PassAsync(2.Milliseconds());
        protocol.Reconnect(servers[2]);
        await protocol.BroadcastAsync(servers[1], 3);
        await protocol.FinishAsync();

        // The same again, but server 2 is connected only briefly. A message takes at most 0.5 ms, so server 2 can get the answer, and then
        // hears nothing for a long time. So a solution can't pass by holding every value back for a fixed time.
        protocol.World.Announce("a server is cut off during one broadcast, and is back for only 5 ms when another answers it");
        protocol.Isolate(servers[2]);
        await protocol.BroadcastAsync(servers[0], 8);
        await protocol.PassUntilAsync(15.Seconds(), () => protocol.Deliveries.Find(8, at: servers[1].Id) is not null);
        await protocol.PassAsync(2.Milliseconds());
        protocol.Reconnect(servers[2]);
        await protocol.BroadcastAsync(servers[1], 4);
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
        await BroadcastChainAsync(protocol, FirstChainValue, EarlierValues);

        // Measure only the last values, each of which has hundreds of predecessors.
        long bytesBefore = protocol.Network.Bytes;
        await BroadcastChainAsync(protocol, FirstChainValue + EarlierValues, MeasuredValues);
        long bytesPerValue = (protocol.Network.Bytes - bytesBefore) / MeasuredValues;
        Rules.FewBytes.Check(protocol.World, bytesPerValue, $"bytes for each of the last {MeasuredValues} values");
    }

    // Lets hours pass without simulating all their retries, which would be slow. First the servers run normally, which exposes a limit on
    // the number of attempts. Then they are paused while their clocks advance by hours. Finally they run for another minute, which exposes
    // a limit on the time for retries.
    private static async Task PassHoursAsync(BroadcastProtocol protocol)
    {
        for (int minute = 0; minute < UnpausedMinutesMax && protocol.Network.Calls < CallsDuringCutMax; minute++)
            await protocol.PassAsync(60.Seconds());

        var correct = protocol.Servers.Where(server => server.IsUp).ToList();
        correct.ForEach(server => server.Node.Pause());
        await protocol.PassAsync(TimeSpan.FromHours(CutHours));
        correct.ForEach(server => server.Node.Resume());
        await protocol.PassAsync(60.Seconds());
    }

    // Broadcasts consecutive values from the servers in rotation. Each sender gets up to a second to deliver the previous value first, so
    // that all earlier values causally precede the new one.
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
