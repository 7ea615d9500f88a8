using System.Collections.Frozen;
using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>What is known about one version of a student's work from reading its files, without compiling them.</summary>
/// <remarks><see cref="SourceInspector"/> collects these facts. Usually either the sources were read and have a <see cref="Hash"/>, or a
/// <see cref="Refusal"/> says why they couldn't be. There are two exceptions: a version has neither if only its submission time is needed,
/// and it has a hash but no <see cref="Sources"/> if an earlier run recorded it and its files have since been lost.</remarks>
internal record InspectedSources
{
    /// <summary>The message that says why the sources can't be read; null if they can.</summary>
    public string? Refusal { get; init; }

    /// <summary>The hash of the sources, which is also stored in their grading result; empty if they were not read.</summary>
    public string Hash { get; init; } = "";

    /// <summary>The contents that were hashed, by the lab's name. These are graded, even if the files change on the disk
    /// meanwhile.</summary>
    public IReadOnlyDictionary<string, SubmissionSources> Sources { get; init; } = FrozenDictionary<string, SubmissionSources>.Empty;

    /// <summary>The files of the graded lab, and of the labs that it builds on.</summary>
    public IReadOnlyList<SourceFile> Files => [.. Sources.Values.SelectMany(sources => sources.Files)];

    /// <summary>The names of the lab's files, without their folders.</summary>
    public IReadOnlySet<string> FileNames { get; init; } = FrozenSet<string>.Empty;

    /// <summary>Whether there are certainly no sources. An unreadable archive, by contrast, is refused but may contain work.</summary>
    public bool IsEmpty { get; init; }

    /// <summary>Whether the files that were handed in together (an attempt) have several folders with sources, perhaps copies.</summary>
    public bool HasSeveralFolders { get; init; }

    /// <summary>Whether all files are still those of the skeleton, the starter code that students are given.</summary>
    public bool IsUnchanged { get; init; }

    /// <summary>Whether the version may contain any code that the student wrote.</summary>
    public bool MayHaveWork => !IsUnchanged && !IsEmpty;

    /// <summary>Whether another folder of the attempt is just as likely to be the student's work, so that neither is the default.</summary>
    public bool IsTied { get; init; }

    /// <summary>The paths of the attempt's C# files that this version leaves out, except the course's own files and exact copies.</summary>
    public IReadOnlyList<string> UngradedFiles { get; init; } = [];
}
