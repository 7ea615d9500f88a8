namespace Labs.Testing;

/// <summary>The kinds of fault that a search can inject.</summary>
[Flags]
public enum Harm
{
    /// <summary>No fault.</summary>
    None = 0,

    /// <summary>A node crashes, and restarts with its disk.</summary>
    Crash = 1,

    /// <summary>A node is paused.</summary>
    Pause = 2,

    /// <summary>Links of a node are cut.</summary>
    Cut = 4,

    /// <summary>A request of a node, or the reply to it, is lost.</summary>
    Lose = 8,

    /// <summary>A request of a node, or the reply to it, arrives late.</summary>
    Hold = 16,

    /// <summary>A request of a node arrives more than once.</summary>
    Duplicate = 32,

    /// <summary>A node's clock runs up to 10 % fast or slow.</summary>
    Drift = 64,

    /// <summary>A node's time of day is set.</summary>
    Jump = 128,

    /// <summary>A node stops for good (crash-stop), and its last messages may be lost. It is not a part of <see cref="All"/>.</summary>
    Stop = 256,

    /// <summary>All faults of single messages.</summary>
    Messages = Lose | Hold | Duplicate,

    /// <summary>All faults that end again.</summary>
    All = Crash | Pause | Cut | Messages | Drift | Jump,
}
