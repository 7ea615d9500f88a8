namespace Labs.Simulation;

/// <summary>Makes the network's random decisions: how long each message takes, and whether it is lost, late or duplicated.</summary>
/// <remarks>
/// <para>There is no shared random sequence. Each random number (a <i>draw</i>) is a hash of the seed, the decision's purpose
/// (<see cref="RandomPurpose"/>), and the message's <i>key</i>. The key comes from the link, the content, and the number of equal
/// messages before it. A reply's key also depends on its request. So the decisions about unrelated messages don't disturb each
/// other.</para>
/// <para>The probabilities and ranges come from the network's current <see cref="NetworkProfile"/>. All times are in ticks.</para>
/// <para>In an ordinary run, whatever is drawn happens. To shrink a failure, Labs repeats the run with an allowlist of faults and unusual
/// delays (<see cref="DeviationFilter"/>). A drawn fault then happens only if its name is on the list, such as <c>lost request
/// raft/0&gt;raft/1</c> followed by the key.</para>
/// <para>Old seeds must keep producing the same runs, and students keep allowlists in files. So don't change an existing draw or the format
/// of a name. A new kind of fault needs a new purpose, and a probability of 0 in the existing profiles.</para>
/// </remarks>
internal sealed class MessageDraws(Network network, Kernel kernel)
{
    private static readonly MessageFault Lost = new("lost", "is lost");
    private static readonly MessageFault Duplicated = new("twice", "arrives twice");
    private static readonly MessageFault Late = new("late", "arrives late");

    // The delays of a healthy network. A delay that the allowlist rejects is replaced by the midpoint of this range.
    private static readonly NetworkProfile.Range UsualDelay = NetworkProfile.Labrpc.RequestDelay;

    private NetworkProfile Profile => network.Profile;

    /// <summary>Returns when a request arrives, or would have arrived, and whether it is lost.</summary>
    public (long Time, bool IsLost) ArrivalOfRequest(in Transmission message)
    {
        long arrival = kernel.Now + TravelTime(message, Profile.RequestDelay, RandomPurpose.RequestDelay);
        bool isLate = FaultOccurs(Late, Profile.LateRequestPerMille, RandomPurpose.RequestLate, message);
        if (isLate)
            arrival += Delay(message, Profile.LateRequestDelay, RandomPurpose.RequestLateDelay);
        bool isLost = FaultOccurs(Lost, Profile.RequestLossPerMille, RandomPurpose.RequestLoss, message);
        return (arrival, isLost);
    }

    /// <summary>Returns when a reply arrives, or would have arrived, and whether it is lost.</summary>
    public (long Time, bool IsLost) ArrivalOfReply(in Transmission message)
    {
        long arrival = kernel.Now + TravelTime(message, Profile.ReplyDelay, RandomPurpose.ReplyDelay);
        bool isLate = FaultOccurs(Late, Profile.LateReplyPerMille, RandomPurpose.ReplyLate, message);
        if (isLate)
            arrival += DelayOfLateReply(message);
        bool isLost = FaultOccurs(Lost, Profile.ReplyLossPerMille, RandomPurpose.ReplyLoss, message);
        return (arrival, isLost);
    }

    /// <summary>Returns how much later a second copy of a request arrives; null if there is none.</summary>
    public long? DelayOfDuplicateRequest(in Transmission message)
    {
        bool isDuplicated = FaultOccurs(Duplicated, Profile.DuplicateRequestPerMille, RandomPurpose.RequestDuplicate, message);
        return isDuplicated ? Delay(message, Profile.DuplicateDelay, RandomPurpose.RequestDuplicateDelay) : null;
    }

    /// <summary>Returns how much later a second copy of a reply arrives; null if there is none.</summary>
    public long? DelayOfDuplicateReply(in Transmission message)
    {
        bool isDuplicated = FaultOccurs(Duplicated, Profile.DuplicateReplyPerMille, RandomPurpose.ReplyDuplicate, message);
        return isDuplicated ? Delay(message, Profile.DuplicateDelay, RandomPurpose.ReplyDuplicateDelay) : null;
    }

    /// <summary>Returns the time at which a caller gets a connection error, because a link is cut or the target is down.</summary>
    /// <param name="link">The link whose jitter setting decides whether the wait for the error is random or fixed.</param>
    public long TimeOfError(Link link, RandomPurpose purpose, ulong key)
    {
        var range = Profile.NoRouteDelay;
        bool mayVary = AllowsJitter(link);
        return kernel.Now + (mayVary ? KeyedRandom.Between(Draw(purpose, key), range.Least.Ticks, range.Most.Ticks) : Midpoint(range));
    }

    /// <summary>Returns the priority that orders a message's arrival among the events that are due at the same time.</summary>
    public ulong PriorityOfArrival(SimulatedNode target, ulong key)
    {
        // The target, if it is up, adapts the draw to the run's strategy for ordering events. One strategy, for example, ignores the draw
        // and gives all events of a node the same priority.
        ulong draw = Draw(RandomPurpose.Arrival, key);
        return target.LiveIncarnation?.Scheduler.Priorities.OfArrival(draw) ?? draw;
    }

    private static long Midpoint(NetworkProfile.Range range) => (range.Least.Ticks + range.Most.Ticks) / 2;

    private bool FaultOccurs(MessageFault fault, int perMille, RandomPurpose purpose, in Transmission message)
    {
        bool isChosenBySeed = perMille > 0 && KeyedRandom.Chance(Draw(purpose, message.Key), perMille);
        return isChosenBySeed && Allows(fault, message);
    }

    // Returns the basic delay of a message, before any extra delay for being late.
    private long TravelTime(in Transmission message, NetworkProfile.Range range, RandomPurpose purpose)
    {
        // If the scenario has slowed down the link, use that range. The allowlist was asked when the latency was set, so it isn't asked
        // again for each message.
        if (message.Link.Latency is { } latency)
            return Delay(message, latency, purpose);
        long delay = Delay(message, range, purpose);
        if (kernel.DeviationFilter is null)
            return delay;
        // The allowlist has one entry for each unusual delay, but only one for all the usual delays on a link.
        bool isUsual = delay >= UsualDelay.Least.Ticks && delay <= UsualDelay.Most.Ticks;
        bool isAllowed = isUsual ? AllowsJitter(message.Link) : AllowsDelay(message, delay);
        return isAllowed ? delay : Midpoint(UsualDelay);
    }

    // Returns the extra delay of a late reply. Like labrpc, the network of MIT's course, this first draws an upper bound, and then a delay
    // up to and including that bound (hence the added 1). This favors short delays.
    private long DelayOfLateReply(in Transmission message)
    {
        long bound = KeyedRandom.Between(Draw(RandomPurpose.ReplyLateRange, message.Key), 0, Profile.LateReplySpread.Ticks);
        long extra = kernel.Exploration.Delay(RandomPurpose.ReplyLateDelay, message.Key, message.Link.Id, min: 0, max: 1 + bound);
        return Profile.LateReplyMin.Ticks + extra;
    }

    // Returns a delay from range.Least up to, but not including, range.Most. Exploration applies the distribution that the seed has chosen
    // for the whole run: uniform, near the ends of the range, or constant for each link and purpose.
    private long Delay(in Transmission message, NetworkProfile.Range range, RandomPurpose purpose) =>
        kernel.Exploration.Delay(purpose, message.Key, message.Link.Id, range.Least.Ticks, range.Most.Ticks);

    private ulong Draw(RandomPurpose purpose, ulong key) => KeyedRandom.Draw(kernel.Seed, purpose, key);

    // The Allows methods consult the allowlist, and return true if there is none. Asking also records an allowed deviation as having
    // happened, so ask only about one that would otherwise take effect.
    private bool Allows(MessageFault fault, Transmission message)
    {
        if (kernel.DeviationFilter is not { } deviations)
            return true;
        string deviationName =
            $"{fault.Name} {message.What} {message.Link.Source.Address}>{message.Link.Target.Address} {message.Key:x16}";
        return deviations.TryRecord(deviationName, () => $"{message} {fault.Outcome}");
    }

    private bool AllowsDelay(in Transmission message, long ticks) =>
        Allows(new MessageFault("delay", $"takes {TimeSpan.FromTicks(ticks).TotalMilliseconds:0.###} ms"), message);

    // Even the small variation among usual delays (jitter) can change a run, so shrinking can remove it too. The answer for a link doesn't
    // change during a run, so the link caches it.
    private bool AllowsJitter(Link link)
    {
        link.HasJitter ??= kernel.DeviationFilter?.TryRecord(
            $"jitter {link.Source.Address}>{link.Target.Address}",
            () => $"messages from {link.Source.Address} to {link.Target.Address} take different times") ?? true;
        return link.HasJitter.Value;
    }

    /// <summary>A kind of fault that can hit a single message.</summary>
    /// <param name="Name">The first word of the fault's name on the allowlist.</param>
    /// <param name="Outcome">Completes the sentence that describes the fault in a report, as in "the request ... is lost".</param>
    private sealed record MessageFault(string Name, string Outcome);
}

/// <summary>What <see cref="MessageDraws"/> needs to know about a request or a reply.</summary>
/// <param name="What">The word 'request' or 'reply'. It is part of a fault's name on the allowlist.</param>
/// <param name="Text">The message's description, which is used only in reports.</param>
internal readonly record struct Transmission(string What, Link Link, ulong Key, string Text)
{
    public override string ToString() => $"the {What} {Text} from {Link.Source.Address} to {Link.Target.Address}";
}
