using System.Collections.Concurrent;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Simulation;

namespace Labs.Grader.Grading;

/// <summary>Quotes the lines of a submission as it was compiled.</summary>
/// <param name="files">The student's files in UTF-8. Those of a reference solution are not among them, so they are never quoted.</param>
internal sealed class SourceLines(IReadOnlyList<SourceFile> files)
{
    private const int WidthMax = 200;

    private readonly ConcurrentDictionary<string, string[]> _lines = new(StringComparer.Ordinal);

    public bool Has(SourceLine line) => LinesOf(line.File).Length > 0;

    /// <summary>Returns the text of a line; null if it is not in the student's files.</summary>
    public string? TextOf(CodePlace place) =>
        LinesOf(place.File).ElementAtOrDefault(place.Line - 1) is { } line ? PlainText.Line(line.Trim(), WidthMax) : null;

    /// <summary>Adds the text of the line and its callers to the place of a failure.</summary>
    public TrialFailure Describe(TrialFailure failure)
    {
        CodePlace[] frames = [.. CodePlace.WithCallersIn(failure.Details)];
        if (failure.IsUnwritten || failure.Place is not { } place || frames.Length == 0) return failure;
        FailurePlace? caller = null;
        foreach (var frame in frames.Skip(1).Reverse())
            caller = new FailurePlace { File = frame.File, Line = frame.Line, Method = frame.Method, Caller = caller };
        return failure with { Place = place with { Text = TextOf(frames[0]), Caller = caller } };
    }

    private string[] LinesOf(string path) => _lines.GetOrAdd(SourcePaths.InRepository(path), Read);

    private string[] Read(string path)
    {
        var file = files.FirstOrDefault(one => SourcePaths.InRepository(one.Path) == path);
        return file is null ? [] : file.Text().Replace('\f', ' ').ReplaceLineEndings("\n").Split('\n');
    }
}
