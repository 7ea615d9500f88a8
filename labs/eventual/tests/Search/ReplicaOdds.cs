namespace Labs.EventualLab.Tests;

/// <summary>The probabilities of one trial of a search, in percent.</summary>
/// <param name="Equal">That a value is empty, or equal to an earlier one. Some merges take equal values for one change.</param>
/// <param name="Wait">That time passes after an operation, so that the servers exchange their changes.</param>
/// <param name="Fault">That a fault follows an operation.</param>
internal sealed record ReplicaOdds(int Equal, int Wait, int Fault)
{
    /// <summary>That a trial is large. Nothing may be forgotten or refused because it is old or long.</summary>
    public const int LargePercent = 6;

    /// <summary>That the keys are texts which are easily confused.</summary>
    public const int UnusualKeysPercent = 20;

    /// <summary>That one server is apart for a part of the plan.</summary>
    public const int SplitPercent = 35;

    /// <summary>That the split cuts an exchange in two: some changes have got through, and others haven't.</summary>
    public const int SplitInExchangePercent = 50;

    /// <summary>That the requests of the server are lost in this exchange, and not the requests to it.</summary>
    public const int OwnRequestsAreLostPercent = 50;

    /// <summary>That all nodes sleep during the split, after which a server may forget old changes.</summary>
    public const int SleepInSplitPercent = 60;

    /// <summary>That a server misses very many changes during the split. Additions to the set cost least.</summary>
    public const int CrowdPercent = 3, CrowdOfElementsPercent = 30;

    /// <summary>That a fault is an old message which arrives again.</summary>
    public const int OldMessagePercent = 20;

    /// <summary>That a fault is a crash for a moment, which loses what was not saved.</summary>
    public const int RestartPercent = 25;

    public const int OperationsMin = 4, ExchangeMillisecondsMax = 300, SleepSecondsMax = 7200, CrowdMax = 300;

    // One value is drawn from each list.
    public static readonly int[] OperationsMax = [8, 30, 30];
    public static readonly int[] OperationsInSplit = [0, 0, 4, 8];
    public static readonly int[] WaitMillisecondsMax = [60, 150, 150, 500];

    public static ReplicaOdds Draw(Dice dice) =>
        new(Equal: dice.OneOf(0, 0, 30, 60, 80), Wait: dice.OneOf(15, 35, 60), Fault: dice.OneOf(5, 15, 30));
}
