namespace Labs.Simulation;

/// <summary>A part of a node's state, as the reader of a trace sees it.</summary>
/// <param name="Name">The name, such as <c>term</c>.</param>
/// <param name="Text">The value; empty if there is none.</param>
/// <param name="Role">The meaning for a picture of the run.</param>
public sealed record StateValue(string Name, string Text, StateRole Role = StateRole.Plain)
{
    /// <summary>The whole value, if <see cref="Text"/> may shorten it. A report compares servers by it.</summary>
    public string? Whole { get; init; }

    /// <summary>All elements in any order, if the value is a set. A report shows some in which the servers differ.</summary>
    public IReadOnlyList<string>? Elements { get; init; }

    /// <summary>Creates the state of a node that lacks an optional probe. A failure's report then suggests writing it.</summary>
    /// <param name="name">The name of the probe's interface.</param>
    public static StateValue MissingProbe(string name) => new(name, "not written", StateRole.MissingProbe);
}
