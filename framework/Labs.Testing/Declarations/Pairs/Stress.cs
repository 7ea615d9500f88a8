namespace Labs.Testing;

/// <summary>One half of a pair: a kind of fault with its length, or a kind of size.</summary>
/// <param name="Name">Its name in the table of a soak.</param>
/// <param name="Fault">The fault; none for a kind of size.</param>
/// <param name="Weight">How often it is drawn, compared with the others. The other strategies already mix the short faults well.</param>
internal sealed record Stress(string Name, Harm Fault, int Weight)
{
    /// <summary>The least length of a long stress, in timeouts.</summary>
    public const int LongTimeouts = 20;

    /// <summary>The least number of losses or requests that counts as many.</summary>
    public const int Many = 16;

    public const int LongLetters = 1000;

    public static Stress Loss { get; } = new("lost message", Harm.Lose, 1);

    public static Stress ManyLosses { get; } = new("many losses", Harm.Lose, 2);

    public static Stress JumpAhead { get; } = new("clock jumps ahead", Harm.Jump, 2);

    public static Stress JumpBack { get; } = new("clock jumps back", Harm.Jump, 4);

    public static Stress ManyRequests { get; } = new("many requests", Harm.None, 4);

    public static Stress LongText { get; } = new("long text", Harm.None, 1);

    public static Stress Idleness { get; } = new("long idle time", Harm.None, 1) { IsLong = true };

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

    /// <summary>Whether it lasts for at least <see cref="LongTimeouts"/>.</summary>
    public bool IsLong { get; private init; }

    /// <summary>Lists the stresses that a scenario of a declaration allows.</summary>
    public static List<Stress> AllowedIn(MoveContext context)
    {
        var allowed = All.Where(stress => context.Search.Faults.Allowed.HasFlag(stress.Fault)).ToList();
        if (!context.Calls.HasCalls)
            allowed.Remove(ManyRequests);

        // A solution that can't handle long texts loses only the points of the last search.
        if (!context.Calls.HasTexts || !context.Rung.IsSearch)
            allowed.Remove(LongText);
        return allowed;
    }
}
