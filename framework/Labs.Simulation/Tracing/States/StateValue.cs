namespace Labs.Simulation;

/// <summary>One named part of a node's state, such as its term, formatted for traces and failure reports.</summary>
/// <remarks>A suite supplies these values through <c>World.ShowState</c>. The trace records a value whenever its text changes.</remarks>
/// <param name="Name">The name, such as <c>term</c>.</param>
/// <param name="Text">The value as it is displayed; empty if the node has no such value at the moment.</param>
/// <param name="Role">What the value means to reports and to the picture of the run.</param>
public sealed record StateValue(string Name, string Text, StateRole Role = StateRole.Plain)
{
    /// <summary>The unabridged value, if <see cref="Text"/> may be abridged; otherwise null. A report uses it to compare servers.</summary>
    public string? Whole { get; init; }

    /// <summary>For a set, all of its elements in any order; otherwise null. A report shows some in which the servers differ.</summary>
    public IReadOnlyList<string>? Elements { get; init; }

    /// <summary>Creates a placeholder for a node that doesn't implement its <i>probe</i>, the optional interface that exposes its state. A
    /// failure report then suggests implementing it.</summary>
    /// <param name="name">The name of the probe's interface.</param>
    public static StateValue MissingProbe(string name) => new(name, "not written", StateRole.MissingProbe);
}
