namespace Labs.Testing;

/// <summary>A kind of fault, such as a long crash, or a kind of load, such as many requests, that generated tests combine in
/// pairs.</summary>
/// <remarks>Some bugs appear only when two things go wrong together. So the <see cref="Pairs"/> strategy picks two stresses at a time.
/// For a new stress, extend <see cref="StressMoves"/> to apply it, and <see cref="PairCoverageMeter"/> to recognize it afterwards. Changing
/// a weight or the order of <see cref="All"/> changes the steps that a seed produces.</remarks>
/// <param name="Name">The name in the coverage table of <c>labs soak</c>. It must be unique.</param>
/// <param name="Fault">The kind of fault, or <see cref="Harm.None"/> for a load.</param>
/// <param name="Weight">How often it is picked, relative to the others. Most short faults have low weights, because the other strategies
/// already mix them well.</param>
internal sealed record Stress(string Name, Harm Fault, int Weight)
{
    /// <summary>The minimum duration of a long stress, as a multiple of the time after which a typical solution gives up on another
    /// node.</summary>
    public const int LongTimeouts = 20;

    /// <summary>The smallest number of losses or requests in a row that counts as many.</summary>
    public const int ManyCountMin = 16;

    /// <summary>The minimum length of a long text, in characters.</summary>
    public const int LongTextLength = 1000;

    public static Stress Loss { get; } = new("lost message", Harm.Lose, 1);

    public static Stress ManyLosses { get; } = new("many losses", Harm.Lose, 2);

    public static Stress JumpAhead { get; } = new("clock jumps ahead", Harm.Jump, 2);

    public static Stress JumpBack { get; } = new("clock jumps back", Harm.Jump, 4);

    public static Stress ManyRequests { get; } = new("many requests", Harm.None, 4);

    public static Stress LongText { get; } = new("long text", Harm.None, 1);

    public static Stress Idleness { get; } = new("long idle time", Harm.None, 1) { IsLong = true };

    /// <summary>Every stress.</summary>
    /// <remarks>A <i>cut</i> is a network partition. A crashed node restarts, whereas a <i>stop</i> is permanent.</remarks>
    public static IReadOnlyList<Stress> All { get; } =
    [
        Loss,
        ManyLosses,
        new("late message", Harm.Hold, 1),
        new("very late message", Harm.Hold, 2) { IsLong = true },
        new("duplicate", Harm.Duplicate, 1),
        new("very late duplicate", Harm.Duplicate, 2) { IsLong = true },
        new("short crash", Harm.Crash, 3),
        new("long crash", Harm.Crash, 2) { IsLong = true },
        new("short pause", Harm.Pause, 1),
        new("long pause", Harm.Pause, 2) { IsLong = true },
        new("short cut", Harm.Cut, 1),
        new("long cut", Harm.Cut, 6) { IsLong = true },
        new("clock drifts", Harm.Drift, 1),
        JumpAhead,
        JumpBack,
        new("stop", Harm.Stop, 12),
        ManyRequests,
        LongText,
        Idleness,
    ];

    /// <summary>Whether the stress lasts for at least <see cref="LongTimeouts"/> timeouts.</summary>
    public bool IsLong { get; private init; }

    /// <summary>Lists the stresses that the current scenario allows.</summary>
    public static List<Stress> AllowedIn(MoveContext context)
    {
        // Faults.Allowed is the union of the faults that any node may suffer. HasFlag(Harm.None) is always true, so this keeps all loads.
        var allowed = All.Where(stress => context.Search.Faults.Allowed.HasFlag(stress.Fault)).ToList();
        if (!context.Calls.HasCalls)
            allowed.Remove(ManyRequests);

        // A long text needs a call with a string parameter (HasTexts). Rung describes the current scenario. Only the lab's final random
        // scenario uses long texts, so that a solution that can't handle them loses only that scenario's points.
        if (!context.Calls.HasTexts || !context.Rung.IsFinalSearch)
            allowed.Remove(LongText);
        return allowed;
    }
}
