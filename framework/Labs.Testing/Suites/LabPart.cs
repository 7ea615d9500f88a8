namespace Labs.Testing;

/// <summary>A group of a lab's scenarios that forms one stage of the assignment, as listed in <c>lab.json</c>.</summary>
/// <param name="Name">A capital letter.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record LabPart(string Name, string Title)
{
    /// <summary>The parts that a student must have solved first: <c>B</c> for a part of this lab, or <c>LAB/B</c> for a part of a lab that
    /// this lab builds on.</summary>
    /// <remarks>Null means the default: all earlier parts, and all parts of the labs that this lab builds on. The default leaves out any
    /// optional part for which students implement a separate C# interface.</remarks>
    public IReadOnlyList<string>? Needs { get; init; }

    /// <summary>The points of this part's hidden scenarios that were removed from the students' copy of the lab; 0 in the instructor's
    /// copy.</summary>
    public int HiddenPoints { get; init; }
}
