namespace Labs.Simulation;

/// <content>Decides the fate of each message from its random draws and the schedule.</content>
public sealed partial class Network
{
    // A delay in this range does not count as a deviation.
    private static readonly NetworkProfile.Range Usual = NetworkProfile.Labrpc.RequestDelay;

    private (long Time, bool IsLost) ArrivalOfRequest(in Fate fate)
    {
        var arrival = Kernel.Now + DelayOf(fate, Profile.RequestDelay, RandomStream.RequestDelay);
        if (Occurs(Profile.LateRequestPerMille, RandomStream.RequestLate, fate))
            arrival += DrawDelay(fate.Link, Profile.LateRequestDelay, RandomStream.RequestLateDelay, fate.Key);
        return (arrival, Occurs(Profile.RequestLossPerMille, RandomStream.RequestLoss, fate));
    }

    private (long Time, bool IsLost) ArrivalOfReply(in Fate fate)
    {
        var arrival = Kernel.Now + DelayOf(fate, Profile.ReplyDelay, RandomStream.ReplyDelay);
        if (Occurs(Profile.LateReplyPerMille, RandomStream.ReplyLate, fate))
        {
            var spread = KeyedRandom.Between(Draw(RandomStream.ReplyLateRange, fate.Key), 0, Profile.LateReplySpread.Ticks);
            arrival += Profile.LateReplyMin.Ticks
                + Kernel.Exploration.Delay(RandomStream.ReplyLateDelay, fate.Key, fate.Link.Id, 0, 1 + spread);
        }

        return (arrival, Occurs(Profile.ReplyLossPerMille, RandomStream.ReplyLoss, fate));
    }

    private bool Occurs(int perMille, RandomStream purpose, in Fate fate) =>
        perMille > 0 && KeyedRandom.Chance(Draw(purpose, fate.Key), perMille) && Happens(purpose, fate);

    private long DelayOf(in Fate fate, NetworkProfile.Range range, RandomStream purpose)
    {
        // The latency of a link is one deviation for all its messages.
        if (fate.Link.Latency is { } latency)
            return DrawDelay(fate.Link, latency, purpose, fate.Key);
        var delay = DrawDelay(fate.Link, range, purpose, fate.Key);
        if (Kernel.Deviations is null)
            return delay;
        var isUsual = delay >= Usual.Least.Ticks && delay <= Usual.Most.Ticks;
        return (isUsual ? IsUneven(fate.Link) : Happens(purpose, fate, delay)) ? delay : Middle(Usual);
    }

    /// <summary>Returns the time at which a caller learns that the target can't be reached.</summary>
    private long NoticeTime(Link link, RandomStream purpose, ulong key) => Kernel.Now + (Kernel.Deviations is null || IsUneven(link)
        ? KeyedRandom.Between(Draw(purpose, key), Profile.NoRouteDelay.Least.Ticks, Profile.NoRouteDelay.Most.Ticks)
        : Middle(Profile.NoRouteDelay));

    // Small differences between delays can change the course of a run. All differences on a link are one deviation, so that shrinking can
    // remove them together.
    private bool IsUneven(Link link) => link.IsUneven ??= Kernel.Deviations!.Happens(
        $"jitter {link.Source.Address}>{link.Target.Address}",
        () => $"messages from {link.Source.Address} to {link.Target.Address} take different times");

    private static long Middle(NetworkProfile.Range range) => (range.Least.Ticks + range.Most.Ticks) / 2;

    private bool Happens(RandomStream purpose, in Fate fate, long delay = 0)
    {
        if (Kernel.Deviations is not { } deviations)
            return true;
        var (kind, outcome) = purpose switch
        {
            RandomStream.RequestLoss or RandomStream.ReplyLoss => ("lost", "is lost"),
            RandomStream.RequestDuplicate or RandomStream.ReplyDuplicate => ("twice", "arrives twice"),
            RandomStream.RequestLate or RandomStream.ReplyLate => ("late", "arrives late"),
            _ => ("delay", ""),
        };
        var message = fate;
        return deviations.Happens(
            $"{kind} {message.What} {message.Link.Source.Address}>{message.Link.Target.Address} {message.Key:x16}",
            () => $"{message} {(kind == "delay" ? $"takes {TimeSpan.FromTicks(delay).TotalMilliseconds:0.###} ms" : outcome)}");
    }

    /// <summary>A message whose fate is being decided.</summary>
    private readonly record struct Fate(string What, Link Link, ulong Key, string Text)
    {
        public override string ToString() => $"the {What} {Text} from {Link.Source.Address} to {Link.Target.Address}";
    }
}
