namespace Labs.Simulation;

/// <summary>Decides how long each message takes, and whether it is lost or duplicated.</summary>
/// <remarks>
/// <para>Each decision is a hash of the seed, of its purpose (<see cref="RandomStream"/>), and of the message's <i>key</i>, which
/// identifies the message. The chances and the ranges are those of the network's current profile.</para>
/// <para>To simplify a failure, Labs repeats its run with a list of the faults and unusual delays that may still happen
/// (<see cref="Deviations"/>). A drawn fault that isn't listed is left out. An ordinary run has no list, and all that is drawn
/// happens.</para>
/// <para>Old seeds must still give their runs, and students keep such lists in files. So a change must keep each draw, and each name by
/// which a list refers to a fault. A new kind of fault needs a new purpose, and a chance of 0 in the existing profiles. All times are
/// ticks.</para>
/// </remarks>
internal sealed class MessageDraws(Network network, Kernel kernel)
{
    private static readonly MessageFault Lost = new("lost", "is lost");
    private static readonly MessageFault Duplicated = new("twice", "arrives twice");
    private static readonly MessageFault Late = new("late", "arrives late");

    // The delays of a healthy network. A delay that the list doesn't allow is replaced by the middle of this range.
    private static readonly NetworkProfile.Range UsualDelay = NetworkProfile.Labrpc.RequestDelay;

    private NetworkProfile Profile => network.Profile;

    /// <summary>Returns when a request arrives, or would have arrived, and whether it is lost.</summary>
    public (long Time, bool IsLost) ArrivalOfRequest(in Transmission message)
    {
        long arrival = kernel.Now + TravelTime(message, Profile.RequestDelay, RandomStream.RequestDelay);
        bool isLate = Occurs(Late, Profile.LateRequestPerMille, RandomStream.RequestLate, message);
        if (isLate)
            arrival += Delay(message, Profile.LateRequestDelay, RandomStream.RequestLateDelay);
        bool isLost = Occurs(Lost, Profile.RequestLossPerMille, RandomStream.RequestLoss, message);
        return (arrival, isLost);
    }

    /// <summary>Returns when a reply arrives, or would have arrived, and whether it is lost.</summary>
    public (long Time, bool IsLost) ArrivalOfReply(in Transmission message)
    {
        long arrival = kernel.Now + TravelTime(message, Profile.ReplyDelay, RandomStream.ReplyDelay);
        bool isLate = Occurs(Late, Profile.LateReplyPerMille, RandomStream.ReplyLate, message);
        if (isLate)
            arrival += DelayOfLateReply(message);
        bool isLost = Occurs(Lost, Profile.ReplyLossPerMille, RandomStream.ReplyLoss, message);
        return (arrival, isLost);
    }

    /// <summary>Returns how much later a second copy of a request arrives; null if there is none.</summary>
    public long? DelayOfDuplicateRequest(in Transmission message)
    {
        bool isDuplicated = Occurs(Duplicated, Profile.DuplicateRequestPerMille, RandomStream.RequestDuplicate, message);
        return isDuplicated ? Delay(message, Profile.DuplicateDelay, RandomStream.RequestDuplicateDelay) : null;
    }

    /// <summary>Returns how much later a second copy of a reply arrives; null if there is none.</summary>
    public long? DelayOfDuplicateReply(in Transmission message)
    {
        bool isDuplicated = Occurs(Duplicated, Profile.DuplicateReplyPerMille, RandomStream.ReplyDuplicate, message);
        return isDuplicated ? Delay(message, Profile.DuplicateDelay, RandomStream.ReplyDuplicateDelay) : null;
    }

    /// <summary>Returns the time at which a caller gets a connection error, because a link is cut or the target is down.</summary>
    public long TimeOfError(Link link, RandomStream purpose, ulong key)
    {
        var range = Profile.NoRouteDelay;
        bool mayVary = AllowsJitter(link);
        return kernel.Now + (mayVary ? KeyedRandom.Between(Draw(purpose, key), range.Least.Ticks, range.Most.Ticks) : Middle(range));
    }

    /// <summary>Returns the priority of a message's arrival among the events that are due at the same time.</summary>
    public ulong PriorityOfArrival(SimulatedNode target, ulong key)
    {
        // The priority also depends on the target, because some runs give all events of a node one priority.
        ulong draw = Draw(RandomStream.Arrival, key);
        return target.Live?.Scheduler.Priorities.OfArrival(draw) ?? draw;
    }

    private static long Middle(NetworkProfile.Range range) => (range.Least.Ticks + range.Most.Ticks) / 2;

    private bool Occurs(MessageFault fault, int perMille, RandomStream purpose, in Transmission message)
    {
        bool isDrawn = perMille > 0 && KeyedRandom.Chance(Draw(purpose, message.Key), perMille);
        return isDrawn && Allows(fault, message);
    }

    private long TravelTime(in Transmission message, NetworkProfile.Range range, RandomStream purpose)
    {
        // If the scenario has slowed the link down, that is one fault for all its messages, and the list has already allowed it.
        if (message.Link.Latency is { } latency)
            return Delay(message, latency, purpose);
        long delay = Delay(message, range, purpose);
        if (kernel.Deviations is null)
            return delay;
        bool isUsual = delay >= UsualDelay.Least.Ticks && delay <= UsualDelay.Most.Ticks;
        bool isAllowed = isUsual ? AllowsJitter(message.Link) : AllowsDelay(message, delay);
        return isAllowed ? delay : Middle(UsualDelay);
    }

    // Like the network of MIT's course, this draws a bound first, and then a delay below it. So most late replies are only a little late.
    private long DelayOfLateReply(in Transmission message)
    {
        long bound = KeyedRandom.Between(Draw(RandomStream.ReplyLateRange, message.Key), 0, Profile.LateReplySpread.Ticks);
        long extra = kernel.Exploration.Delay(RandomStream.ReplyLateDelay, message.Key, message.Link.Id, min: 0, max: 1 + bound);
        return Profile.LateReplyMin.Ticks + extra;
    }

    // The seed also chooses the distribution of a run's delays. With one of them, the delay depends only on its link and purpose.
    private long Delay(in Transmission message, NetworkProfile.Range range, RandomStream purpose) =>
        kernel.Exploration.Delay(purpose, message.Key, message.Link.Id, range.Least.Ticks, range.Most.Ticks);

    private ulong Draw(RandomStream purpose, ulong key) => KeyedRandom.Next(kernel.Seed, purpose, key);

    // The next three methods ask the list. If it allows the fault, asking also records that the fault has happened.
    private bool Allows(MessageFault fault, Transmission message)
    {
        if (kernel.Deviations is not { } list)
            return true;
        string name = $"{fault.Name} {message.What} {message.Link.Source.Address}>{message.Link.Target.Address} {message.Key:x16}";
        return list.Happens(name, () => $"{message} {fault.Outcome}");
    }

    private bool AllowsDelay(in Transmission message, long ticks) =>
        Allows(new MessageFault("delay", $"takes {TimeSpan.FromTicks(ticks).TotalMilliseconds:0.###} ms"), message);

    // Even small differences between delays can change a run. So the list has one entry for all such jitter on a link.
    private bool AllowsJitter(Link link)
    {
        link.HasJitter ??= kernel.Deviations?.Happens(
            $"jitter {link.Source.Address}>{link.Target.Address}",
            () => $"messages from {link.Source.Address} to {link.Target.Address} take different times") ?? true;
        return link.HasJitter.Value;
    }

    /// <summary>A kind of fault of one message, with its name in the list, and the end of the sentence that describes it.</summary>
    private sealed record MessageFault(string Name, string Outcome);
}

/// <summary>A request or reply on a link, as the input of its random draws.</summary>
/// <param name="What">The word 'request' or 'reply'.</param>
internal readonly record struct Transmission(string What, Link Link, ulong Key, string Text)
{
    public override string ToString() => $"the {What} {Text} from {Link.Source.Address} to {Link.Target.Address}";
}
