using Labs.Grader.Submissions;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>One set of sources in a student's upload that may be the solution, or a placeholder for a part that can't be read.</summary>
/// <remarks>An upload usually has one version, but a backup folder or a nested archive can add more. The base record has the hash and the
/// contents or, for a placeholder, the reason in <see cref="InspectedSources.Refusal"/>.</remarks>
/// <param name="Place">The folder or archive within the upload, as shown in messages; empty for the upload as a whole.</param>
internal sealed record SourceVersion(string Place) : InspectedSources
{
    /// <summary>The files of the graded lab, sorted by path, without those of the labs that it builds on.</summary>
    public IReadOnlyList<SourceFile> LabFiles { get; init; } = [];

    /// <summary>Where each graded file was found in the upload, including the files of the labs that the graded lab builds on.</summary>
    public IReadOnlyList<SourceOrigin> Origins { get; init; } = [];

    /// <summary>If the upload is a Git clone, the paths whose history determines this version's submission time.</summary>
    public GradedPaths Paths { get; init; } = GradedPaths.All;

    /// <summary>Whether these are the sources that a grader command picks when it is given the whole upload.</summary>
    public bool IsDefault { get; init; }

    /// <summary>Whether an exception is put down to the student's files, so that it should yield an unreadable version and not stop the
    /// run.</summary>
    public static bool IsErrorOfSubmission(Exception error) =>
        error is InputException or IOException or InvalidDataException or UnauthorizedAccessException;

    /// <summary>Makes the placeholder for a folder or archive that can't be read.</summary>
    /// <param name="name">What to call it in the message. An <see cref="InputException"/> already has a complete message.</param>
    public static SourceVersion Unreadable(string place, string name, Exception error) =>
        new(place) { Refusal = PlainText.Line(error is InputException ? error.Message : $"{name} can't be read: {error.Message}") };
}
