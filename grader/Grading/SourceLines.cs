using System.Collections.Concurrent;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Simulation;

namespace Labs.Grader.Grading;

/// <summary>Looks up lines of a student's source code, so that a failure report can quote the line that it points to.</summary>
/// <remarks>The text comes from the files as they were compiled, and not from the disk, where they may have been edited since.</remarks>
/// <param name="files">The student's files in UTF-8. Those of a reference solution are not among them, so they are never quoted.</param>
internal sealed class SourceLines(IReadOnlyList<SourceFile> files)
{
    private const int WidthMax = 200;

    private readonly ConcurrentDictionary<string, string[]> _lines = new(StringComparer.Ordinal);

    /// <summary>Whether a line is in one of the student's files. Only the file is checked, not the line's number.</summary>
    public bool Has(SourceLine line) => LinesOf(line.File).Length > 0;

    /// <summary>Returns the text of a line, shortened and safe to print; null if it is not in the student's files.</summary>
    public string? TextOf(CodePlace place) =>
        LinesOf(place.File).ElementAtOrDefault(place.Line - 1) is { } line ? PlainText.Line(line.Trim(), WidthMax) : null;

    /// <summary>Adds to the place of a failure the text of its source line, and its callers from the stack trace.</summary>
    /// <remarks>A failure without a stack trace is returned unchanged, as is one in code that the student hasn't written yet.</remarks>
    public TrialFailure Describe(TrialFailure failure)
    {
        // Details holds the stack trace. WithCallersIn picks the student's frames from it, the innermost first.
        CodePlace[] frames = [.. CodePlace.WithCallersIn(failure.Details)];
        if (failure.IsUnwritten || failure.Place is not { } place || frames.Length == 0) return failure;
        // Each place links to its caller, so build the chain from the outermost frame inwards.
        FailurePlace? caller = null;
        foreach (var frame in frames.Skip(1).Reverse())
            caller = new FailurePlace { File = frame.File, Line = frame.Line, Method = frame.Method, Caller = caller };
        return failure with { Place = place with { Text = TextOf(frames[0]), Caller = caller } };
    }

    // A path may come with or without the prefix "labs/", so InRepository normalizes it. An unknown file has no lines.
    private string[] LinesOf(string path) => _lines.GetOrAdd(SourcePaths.InRepository(path), Read);

    private string[] Read(string path)
    {
        var file = files.FirstOrDefault(source => SourcePaths.InRepository(source.Path) == path);
        // ReplaceLineEndings treats a form feed as a line break, but the compiler doesn't. Replace it first, or line numbers would shift.
        return file is null ? [] : file.Text().Replace('\f', ' ').ReplaceLineEndings("\n").Split('\n');
    }
}
