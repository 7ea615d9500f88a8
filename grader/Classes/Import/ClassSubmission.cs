namespace Labs.Grader.Classes;

/// <summary>Everything that one student or group has handed in, as a list of versions of which one will count.</summary>
/// <remarks>The class's download may hold several <i>attempts</i> by a student. Each attempt has a <i>version</i> for each folder with
/// sources, usually just one. The instructor can choose or ignore versions, and correct their times, by <i>decisions</i>: rows of
/// <c>decisions.csv</c>.</remarks>
/// <param name="Name">The submission's name, which is also the name of its folder in the results.</param>
/// <param name="Candidates">The versions that may count, at least one. The latest attempt comes first, and within each attempt the most
/// likely folder.</param>
internal sealed record ClassSubmission(string Name, IReadOnlyList<SubmittedVersion> Candidates)
{
    /// <summary>The default version, which counts unless there is a reason to prefer another.</summary>
    public SubmittedVersion DefaultVersion => Candidates[0];

    /// <summary>The authors, as the download names them.</summary>
    public IReadOnlyList<Person> Authors { get; init; } = [Person.FromNameOrId(Name)];

    /// <summary>Why the instructor must confirm the submission, such as a file name that fits two students; usually null.</summary>
    public string? Doubt { get; init; }

    /// <summary>The names of the candidates' files and folders at the top of the download.</summary>
    public IEnumerable<string> Entries => Candidates.SelectMany(version => version.Entries).Distinct();

    /// <summary>The decision that chooses an attempt or a folder; usually null. If there is one, only the chosen versions are
    /// candidates.</summary>
    public Decision? Choice { get; init; }

    /// <summary>The other versions, which would be candidates without <see cref="Choice"/>.</summary>
    public IReadOnlyList<SubmittedVersion> SetAside { get; init; } = [];

    /// <summary>If the instructor has entered a time for the whole submission, the attempt to which that time applies. It is null if there
    /// is no such time, or if the time simply goes to the default version.</summary>
    public OverrideTarget? OverrideTarget { get; init; }

    /// <summary>The candidates, and then the versions that are set aside.</summary>
    public IEnumerable<SubmittedVersion> Versions => Candidates.Concat(SetAside);

    /// <summary>The labels, such as <c>lab.zip/old</c>, of all versions that were found, including empty and ignored versions.</summary>
    public IReadOnlyList<string> Labels { get; init; } = [];

    /// <summary>All names by which a decision can refer to the submission.</summary>
    public IEnumerable<string> Names => Entries.Prepend(Name).Concat(Candidates.Select(version => version.Label)).Distinct();

    /// <summary>Whether every candidate is just the skeleton, the starter code that students are given.</summary>
    public bool IsUnchanged => Candidates.All(version => version.IsUnchanged);

    /// <summary>Whether the submission may contain code by the student: it has sources, and they are not just the skeleton.</summary>
    public bool MayHaveWork => !IsUnchanged && !DefaultVersion.IsEmpty;
}
