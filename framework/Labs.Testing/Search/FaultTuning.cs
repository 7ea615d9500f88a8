namespace Labs.Testing;

/// <summary>The tuning values with which <see cref="RandomFaults"/> chooses where a search injects faults, and for how long.</summary>
/// <remarks>
/// <para>Values are probabilities in percent, unless the name says otherwise. From an array, one entry is picked at random. A <i>point</i>
/// is a <see cref="SearchPoint"/>, and a <i>style</i> is a random choice of fault kinds and rates that holds for many steps.</para>
/// <para>Changing a value changes the plans that seeds generate, and so how often the searches find each bug.</para>
/// </remarks>
internal static class FaultTuning
{
    // The share of idle points that are considered at all. These belong to heartbeats and polls: they are the majority, but a fault there
    // changes little.
    public const int AtIdlePoint = 3;

    // Multiplies the chance of a fault at the points of RandomFaults.Pivot, because most bugs need several faults of the same node.
    public const int PivotFactor = 3;

    // The chance that a fault between two steps is of one of the style's kinds. Otherwise it may also be a drift or jump of a clock.
    public const int HarmOfStyle = 80;

    // The victim of a fault at a point is a random node, or else the message's sender, or else the node at which the point occurs. Each
    // percentage applies to the cases that the one before has left.
    public const int HitsAnyNode = 10;
    public const int HitsSender = 40;

    // The shape of a cut, as a decision tree. First, does it isolate the victim completely? If not, does it cut both directions? If it
    // does, CutFromOneNode is the chance that it separates the victim from one node rather than from its group. If it doesn't,
    // CutOfOwnMessages is the chance that it cuts the outgoing direction of a link rather than the incoming one.
    public const int CutOfAllLinks = 40;
    public const int CutOfBothDirections = 40;
    public const int CutFromOneNode = 50;
    public const int CutOfOwnMessages = 50;

    // The chance that holding a message starts a RandomFaults.Ambush on its link, and the number of messages after which an ambush gives
    // up. An ambush delivers held messages in the middle of other work, which finds state that changes during an await.
    public const int AmbushAfterHold = 25;
    public const int AmbushedMax = 12;

    // Some faults end after a random number of points, at most PointsUntilEndMax. This is the chance that the countdown starts at once, and
    // not only when the other nodes have had time to react to the fault.
    public const int EndsSoon = 40;

    // The chance that a node which stops for good also loses its messages in flight, and leaves its callers waiting.
    public const int SilentStop = 70;

    // Not a probability: the handouts promise that no clock runs faster or slower by more than this.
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

    public static readonly int[] PointsUntilEndMax = [3, 10, 30, 100];

    // A divisor: a short fault lasts up to about RandomFaults.Timeout divided by this number.
    public static readonly int[] ShortFaultsPerTimeout = [50, 10, 3];

    public static readonly int[] JumpSeconds = [-3600, -15, -1, 1, 15, 3600];
}
