namespace Labs.Testing;

/// <summary>A plan of a search that is a test: one in a student's <c>my-tests</c>, or a hidden one.</summary>
/// <param name="Path">The file's path from the repository's root, with slashes.</param>
/// <param name="Text">The file's text, in the format <c>labs-plan/1</c>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record MyPlan(string Path, string Text)
{
    /// <summary>The folder of a lab that has the student's own scenarios and plans.</summary>
    internal const string Folder = "my-tests";

    /// <summary>The name of its test: the file's name without the extension, and with underscores for spaces.</summary>
    public string Name => System.IO.Path.GetFileNameWithoutExtension(Path).Replace(' ', '_');
}
