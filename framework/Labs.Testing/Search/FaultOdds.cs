namespace Labs.Testing;

/// <summary>The probabilities with which <see cref="RandomFaults"/> draws, in percent unless the name says otherwise. From a list, one
/// value is drawn.</summary>
internal static class FaultOdds
{
    // Most points belong to heartbeats and polls, at which a fault changes little.
    public const int AtIdlePoint = 3;

    // Most bugs need several faults of the same node.
    public const int PivotFactor = 3;

    // A fault between two steps is mostly of a kind that the style has. Otherwise it can also hit a clock.
    public const int HarmOfStyle = 80;

    // A fault at a point hits any node, the sender of the message, or else the node of the point.
    public const int HitsAnyNode = 10;
    public const int HitsSender = 40;

    // A cut hits all links of a node, both directions of some links, or else one direction of one link.
    public const int CutOfAllLinks = 40;
    public const int CutOfBothDirections = 40;
    public const int CutFromOneNode = 50;
    public const int CutOfOwnMessages = 50;

    // Held messages that arrive during other work find state that changes during an await.
    public const int AmbushAfterHold = 25;
    public const int AmbushedMax = 12;

    // A fault that lasts until a point ends soon, or else when the other nodes have begun to react to it.
    public const int EndsSoon = 40;

    // A node that stops takes its last messages with it, and leaves its callers waiting.
    public const int SilentStop = 70;

    // The handouts promise that no clock drifts by more.
    public const int DriftPercentMax = 10;

    public static readonly int[] FaultsPerMille = [15, 40, 80, 200];
    public static readonly int[] FaultCounts = [2, 3, 5, 8, 12, 20];

    // Each kind of point gets a weight, so that faults gather at a few types of message.
    public static readonly int[] WeightsOfPoint = [0, 1, 1, 2, 8];

    // Bugs hide in the recovery from a fault, so the next fault often hits the same node within a few points.
    public static readonly int[] SameNodeAgain = [0, 20, 50];
    public static readonly int[] PointsOfSameNode = [2, 4, 8];

    public static readonly int[] PointsUntilEndMax = [3, 10, 30, 100];
    public static readonly int[] ShortFaultsPerTimeout = [50, 10, 3];
    public static readonly int[] JumpSeconds = [-3600, -15, -1, 1, 15, 3600];
}
