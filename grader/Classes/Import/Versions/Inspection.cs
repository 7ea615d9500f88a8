using System.Collections.Frozen;
using Labs.Grader.Submissions;

namespace Labs.Grader.Classes;

/// <summary>The facts about a version of a submission that are known without compiling it.</summary>
/// <remarks><see cref="SourceInspector"/> finds them. Usually either the sources are read and have a <see cref="Hash"/>, or there is a
/// <see cref="Refusal"/>. A version has neither if only its time is needed, and only a hash if its sources are lost.</remarks>
internal record Inspection
{
    /// <summary>The reason why the sources can't be opened; null if they can.</summary>
    public string? Refusal { get; init; }

    /// <summary>The hash of the sources, as in a result; empty if they were not read.</summary>
    public string Hash { get; init; } = "";

    /// <summary>The sources that were hashed, by lab. A batch grades these, whatever happens to their folder.</summary>
    public IReadOnlyDictionary<string, SubmissionSources> Sources { get; init; } = FrozenDictionary<string, SubmissionSources>.Empty;

    /// <summary>The files of the graded lab, and of the labs that it builds on.</summary>
    public IReadOnlyList<SourceFile> Files => [.. Sources.Values.SelectMany(sources => sources.Files)];

    /// <summary>The names of the lab's files, without their folders.</summary>
    public IReadOnlySet<string> FileNames { get; init; } = FrozenSet<string>.Empty;

    /// <summary>Whether it is certain that there are no sources, so that a refusal hides none.</summary>
    public bool IsEmpty { get; init; }

    /// <summary>Whether the attempt has several folders with sources, which may be copies.</summary>
    public bool HasSeveralFolders { get; init; }

    /// <summary>Whether all files are those of the skeleton.</summary>
    public bool IsUnchanged { get; init; }

    /// <summary>Whether there may be any sources beside the skeleton.</summary>
    public bool MayHaveWork => !IsUnchanged && !IsEmpty;

    /// <summary>Whether another folder of the attempt has the same right to count.</summary>
    public bool IsTied { get; init; }

    /// <summary>The paths of the attempt's other C# files, without those of the course and without exact copies.</summary>
    public IReadOnlyList<string> UngradedFiles { get; init; } = [];
}
