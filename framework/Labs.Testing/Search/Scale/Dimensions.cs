namespace Labs.Testing;

/// <summary>The ways in which a randomized test can turn a trial into a stress test, called a <i>large</i> trial.</summary>
/// <remarks>A lab passes a combination to <see cref="SearchScale.Allow"/>, which picks one of them for each large trial.</remarks>
[Flags]
public enum Dimensions
{
    /// <summary>The trial has the usual size.</summary>
    None = 0,

    /// <summary>Some steps are repeated many times: unchanged, with new values, with new keys, or by restarted clients.</summary>
    Repetitions = 1,

    /// <summary>Many messages on one link are lost in a row.</summary>
    Losses = 2,

    /// <summary>Keys, values or commands are long.</summary>
    Lengths = 4,

    /// <summary>Minutes or hours pass between two steps.</summary>
    Durations = 8,

    /// <summary>All of these.</summary>
    All = Repetitions | Losses | Lengths | Durations,
}
