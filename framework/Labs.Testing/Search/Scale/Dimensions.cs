namespace Labs.Testing;

/// <summary>The ways in which a trial of a search can be large.</summary>
[Flags]
public enum Dimensions
{
    /// <summary>The trial has the usual size.</summary>
    None = 0,

    /// <summary>Some steps are repeated many times: with the same texts, with new values, with new keys, or by new clients.</summary>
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
