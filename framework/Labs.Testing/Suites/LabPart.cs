namespace Labs.Testing;

/// <summary>A part of a lab.</summary>
/// <param name="Name">A capital letter.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LabPart(string Name, string Title)
{
    /// <summary>The parts that a student needs for this one, such as <c>B</c>, or <c>LAB/B</c> in a lab below. If it is null, they are the
    /// earlier parts and those of the labs below, except for parts that have their own interface.</summary>
    public IReadOnlyList<string>? Needs { get; init; }

    /// <summary>In a handout, the points of the part's hidden scenarios, which the handout lacks.</summary>
    public int HiddenPoints { get; init; }
}
