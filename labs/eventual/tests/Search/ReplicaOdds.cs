namespace Labs.EventualLab.Tests;

/// <summary>The probabilities, in percent, and the sizes that tune the random plans of <see cref="ReplicaSearch"/>.</summary>
/// <remarks>
/// <para>A <i>plan</i> is one trial's sequence of operations, waits and faults. It may contain one <i>split</i>: a phase in which one
/// server is cut off from the others, while all of them keep accepting changes. The three parameters are chosen anew for each trial
/// (swarm testing), so that some trials are calm and others are full of faults.</para>
/// </remarks>
/// <param name="Equal">The chance that a value comes from a small pool, which includes the empty string, instead of being unique. A faulty
/// merge may mistake two changes with equal values for one.</param>
/// <param name="Wait">The chance that time passes after an operation, so that the servers exchange their changes.</param>
/// <param name="Fault">The chance that a fault follows an operation.</param>
internal sealed record ReplicaOdds(int Equal, int Wait, int Fault)
{
    /// <summary>The chance that a trial is a stress test, with much data, many losses or a long duration. A server must not forget or
    /// refuse anything because it is old or long.</summary>
    public const int LargeTrialPercent = 6;

    /// <summary>The chance that the keys are edge-case strings that are easily confused with each other.</summary>
    public const int UnusualKeysPercent = 20;

    /// <summary>The chance that a plan contains a split.</summary>
    public const int SplitPercent = 35;

    /// <summary>The chance that a split begins halfway through an exchange of changes, which have then spread in only one
    /// direction.</summary>
    public const int SplitInExchangePercent = 50;

    /// <summary>In such an exchange, the chance that the server that will be cut off loses its outgoing requests, instead of its incoming
    /// requests.</summary>
    public const int OwnRequestsAreLostPercent = 50;

    /// <summary>The chance that all nodes are paused for a long time during a split, which tempts a server to forget old changes.</summary>
    public const int SleepInSplitPercent = 60;

    /// <summary>The chance that a backlog of up to <see cref="BacklogMax"/> changes piles up during a split.</summary>
    /// <remarks>The higher chance is for the search that adds elements to the replicated set, because those changes are cheapest.</remarks>
    public const int BacklogPercent = 3, SetBacklogPercent = 30;

    /// <summary>The chance that a fault is an old message that arrives again.</summary>
    public const int OldMessagePercent = 20;

    /// <summary>The chance that a fault, unless it is an old message, is a crash with an immediate restart.</summary>
    public const int RestartPercent = 25;

    // The fewest operations in a plan, the longest one-way exchange, the longest pause in a split, and the largest backlog.
    public const int OperationsMin = 4, ExchangeMillisecondsMax = 300, SleepSecondsMax = 7200, BacklogMax = 300;

    // One entry is picked at random from each of these lists, so a repeated entry is more likely. They give the most operations outside a
    // split (at least OperationsMin), the extra operations at the start and again at the end of a split, and the longest wait after an
    // operation.
    public static readonly int[] OperationsMax = [8, 30, 30];
    public static readonly int[] OperationsInSplit = [0, 0, 4, 8];
    public static readonly int[] WaitMillisecondsMax = [60, 150, 150, 500];

    public static ReplicaOdds Draw(Dice dice) =>
        new(Equal: dice.OneOf(0, 0, 30, 60, 80), Wait: dice.OneOf(15, 35, 60), Fault: dice.OneOf(5, 15, 30));
}
