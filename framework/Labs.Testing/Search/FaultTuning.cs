namespace Labs.Testing;

/// <summary>The tuning values with which <see cref="RandomFaults"/> chooses where a <i>search</i> (a scenario with random steps) injects
/// faults, and for how long.</summary>
/// <remarks>
/// <para>A fault happens between two steps, or at a <i>point</i> within a step: just before a message arrives, or just after a node has
/// acted, as by sending or saving. A <i>style</i> is a random choice of fault kinds and rates that holds for many steps.</para>
/// <para>Values are probabilities in percent, unless the name says otherwise. From an array, one entry is picked at random. Changing a
/// value changes the steps that seeds generate, and so how often the searches find each bug.</para>
/// </remarks>
internal static class FaultTuning
{
    // The share of idle points at which a fault is considered at all. A point is idle if its message only repeats an earlier one, as a
    // heartbeat or a poll does. Most points are idle, but a fault there changes little.
    public const int AtIdlePoint = 3;

    // A factor for the chance of a fault at the points of the node that the search has singled out (RandomFaults.Pivot). Most bugs need
    // several faults of the same node.
    public const int PivotFactor = 3;

    // The chance that a fault between two steps is of one of the style's kinds. Otherwise it may also be a drift or jump of a clock.
    public const int HarmOfStyle = 80;

    // The victim of a fault at a point is a random node, or else the message's sender, or else the node at which the point occurs. Each
    // percentage applies to the cases that the one before has left.
    public const int HitsAnyNode = 10;
    public const int HitsSender = 40;

    // The shape of a cut, as a decision tree:
    // 1. CutOfAllLinks: the victim is isolated completely.
    // 2. Otherwise, CutOfBothDirections: the victim is separated from one node (CutFromOneNode), or else from the rest of its group.
    // 3. Otherwise, one direction of one link is cut: the victim's outgoing one (CutOfOwnMessages), or else its incoming one.
    public const int CutOfAllLinks = 40;
    public const int CutOfBothDirections = 40;
    public const int CutFromOneNode = 50;
    public const int CutOfOwnMessages = 50;

    // An ambush holds the messages from A to B, and delivers them right after the next request that a third node sends to B. This finds
    // state that changes during an await. AmbushAfterHold is the chance that delaying a message starts an ambush on its link. AmbushedMax
    // is the number of messages after which an ambush gives up.
    public const int AmbushAfterHold = 25;
    public const int AmbushedMax = 12;

    // Some faults end after a countdown of points, and so in the middle of other work. This is the chance that the countdown starts at
    // once. Otherwise it starts only when the other nodes have had time to react to the fault.
    public const int EndsSoon = 40;

    // The chance that a node which stops for good also loses its messages in flight, and leaves its callers waiting.
    public const int SilentStop = 70;

    // Not a probability: the labs' READMEs promise that no clock runs faster or slower by more than this.
    public const int DriftPercentMax = 10;

    // The chance of a fault at an average point, and the most faults at points in one style.
    public static readonly int[] FaultsPerMille = [15, 40, 80, 200];
    public static readonly int[] FaultCounts = [2, 3, 5, 8, 12, 20];

    // Each kind of point gets one of these weights, so that faults concentrate on a few types of message. A weight of 2 is neutral.
    public static readonly int[] WeightsOfPoint = [0, 1, 1, 2, 8];

    // Bugs hide in the recovery from a fault. So at the victim's next few points (PointsOfSameNode), the chance of another fault is at
    // least SameNodeAgain.
    public static readonly int[] SameNodeAgain = [0, 20, 50];
    public static readonly int[] PointsOfSameNode = [2, 4, 8];

    // The longest countdown of points until a fault ends (see EndsSoon).
    public static readonly int[] PointsUntilEndMax = [3, 10, 30, 100];

    // A short fault lasts up to about RandomFaults.Timeout divided by this number. That timeout is the time after which a usual solution
    // gives up on another node.
    public static readonly int[] ShortFaultsPerTimeout = [50, 10, 3];

    // How far a node's time of day jumps; negative means backwards.
    public static readonly int[] JumpSeconds = [-3600, -15, -1, 1, 15, 3600];
}
