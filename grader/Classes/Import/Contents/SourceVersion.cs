using Labs.Grader.Submissions;
using Labs.Reporting;

namespace Labs.Grader.Classes;

/// <summary>One set of sources in what a student has handed in, or a part of it that can't be read.</summary>
/// <param name="Place">The folder or archive within the submission; empty for all of it.</param>
internal sealed record SourceVersion(string Place) : Inspection
{
    /// <summary>The files of the graded lab, without those of lower labs, sorted by path.</summary>
    public IReadOnlyList<SourceFile> LabFiles { get; init; } = [];

    /// <summary>The places of all graded files in the submission.</summary>
    public IReadOnlyList<SourceOrigin> Origins { get; init; } = [];

    /// <summary>The paths whose history gives this version its time.</summary>
    public GradedPaths Paths { get; init; } = GradedPaths.All;

    /// <summary>Whether all commands read these sources when they are given the whole submission.</summary>
    public bool IsDefault { get; init; }

    /// <summary>Whether an error comes from the submission's files, and so only makes a version unreadable.</summary>
    public static bool IsErrorOfSubmission(Exception error) =>
        error is InputException or IOException or InvalidDataException or UnauthorizedAccessException;

    /// <summary>Makes the version of a place that can't be read.</summary>
    /// <param name="name">The place's name in the message.</param>
    public static SourceVersion Unreadable(string place, string name, Exception error) =>
        new(place) { Refusal = PlainText.Line(error is InputException ? error.Message : $"{name} can't be read: {error.Message}") };
}
