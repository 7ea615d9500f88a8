using System.Collections.Immutable;

namespace Labs.AuctionLab.Tests;

/// <summary>The declaration of the service, from which Labs makes the scenarios, the rules and <c>./lab run</c>.</summary>
/// <remarks>The model's state is the highest bid for each item. <c>framework/LAB-AUTHORS.md</c> explains each line.</remarks>
public sealed class AuctionService : Service<IAuctionClerk, ImmutableSortedDictionary<string, int>>
{
    /// <summary>Declares the nodes, their faults and the operations.</summary>
    public AuctionService(Trial trial)
        : base(trial, initial: ImmutableSortedDictionary.Create<string, int>(StringComparer.Ordinal))
    {
        AddServers(Harm.Crash | Harm.Pause | Harm.Cut, node => Subject.Create<IAuctionServer>(node));
        AddClients(Harm.Crash | Harm.Cut | Harm.Messages, node => Subject.Create<IAuctionClerk>(node, ServerAddresses));
        GroupSizes = [3, 5];
        MayBeAway = servers => (servers - 1) / 2;
        ProgressLimit = 15.Seconds();

        Bid = Write(
            "bid",
            StepWord.Key,
            StepWord.Number(1, 1000),
            (clerk, item, amount) => clerk.BidAsync(item, amount),
            (bids, item, amount) => bids.SetItem(item, Math.Max(amount, bids.GetValueOrDefault(item))));
        Highest = Read("highest", StepWord.Key, (clerk, item) => clerk.HighestAsync(item), (bids, item) => bids.GetValueOrDefault(item));
    }

    /// <summary>Lets a client bid, in a staged scenario.</summary>
    public Func<NodeHandle, string, int, Task> Bid { get; }

    /// <summary>Lets a client ask for the highest bid, in a staged scenario.</summary>
    public Func<NodeHandle, string, Task<int>> Highest { get; }
}
