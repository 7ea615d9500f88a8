namespace Labs.Testing;

/// <summary>The picture of a scenario's last failure, which is <c>.labs/LAB/SCENARIO.html</c> in the repository's root.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class PictureFile
{
    /// <summary>Writes the picture.</summary>
    /// <param name="result">The traced run.</param>
    /// <param name="commands">Commands that repeat the run, to paste into a shell.</param>
    /// <returns>The path relative to the root; null if the file can't be written, which is not treated as an error.</returns>
    public static string? Write(string root, string lab, Scenario scenario, TrialResult result, IReadOnlyList<string> commands) =>
        Write(root, lab, scenario, result, commands, path => Path.GetFullPath(path, Path.GetFullPath(root)));

    /// <summary>Writes the picture of a submission whose paths don't begin at the root.</summary>
    /// <param name="result">The traced run.</param>
    /// <param name="commands">Commands that repeat the run, to paste into a shell.</param>
    /// <param name="pathFor">Converts the path of a source file into one that this process can open.</param>
    /// <returns>The path relative to the root; null if the file can't be written, which is not treated as an error.</returns>
    public static string? Write(
        string root, string lab, Scenario scenario, TrialResult result, IReadOnlyList<string> commands, Func<string, string> pathFor)
    {
        ArgumentNullException.ThrowIfNull(scenario);
        ArgumentNullException.ThrowIfNull(result);
        var page = new RunPage(scenario.Title, result)
        {
            Source = TestSource.Of(lab, scenario),
            Replays = commands,
            PathFor = source => Path.GetFullPath(pathFor(source)),
        };
        return result.Run.Trace.Count == 0 ? null : Write(root, PathOf(lab, scenario, isShrunk: false), page);
    }

    /// <summary>Returns the path of a scenario's picture, relative to the root. A shrunk run has its own file.</summary>
    public static string PathOf(string lab, Scenario scenario, bool isShrunk)
    {
        ArgumentNullException.ThrowIfNull(scenario);
        return $".labs/{lab}/{scenario.Name}{(isShrunk ? ".shrunk" : "")}.html";
    }

    /// <summary>Writes a page.</summary>
    /// <param name="path">The file's path, relative to the root.</param>
    /// <returns>The path; null if the file can't be written, which is not treated as an error.</returns>
    public static string? Write(string root, string path, RunPage page)
    {
        ArgumentNullException.ThrowIfNull(page);
        return Write(root, path, (page with { SourceFolder = root }).Write);
    }

    /// <summary>Writes a file in the root, and returns its path; null if it can't be written.</summary>
    internal static string? Write(string root, string path, Action<Stream> write)
    {
        try
        {
            WholeFile.Write(Path.Combine(root, path), write);
            return path;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }
}
