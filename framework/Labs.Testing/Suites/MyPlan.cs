namespace Labs.Testing;

/// <summary>A file with a saved <i>plan</i>, the list of steps from one randomly generated trial, that runs as a regression test.</summary>
/// <remarks>Despite the name, this is either a student's own plan in <c>my-tests</c>, or an instructor's hidden plan.</remarks>
/// <param name="Path">The file's path relative to the repository's root, with forward slashes.</param>
/// <param name="Text">The file's unparsed text, in the format <c>labs-plan/1</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record MyPlan(string Path, string Text)
{
    /// <summary>The subfolder of a lab for the student's own scenarios and plans.</summary>
    internal const string Folder = "my-tests";

    /// <summary>The test's name: the file's name without its extension, and with underscores for spaces.</summary>
    public string Name => System.IO.Path.GetFileNameWithoutExtension(Path).Replace(' ', '_');
}
