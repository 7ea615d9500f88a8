namespace Labs.Grader.Classes;

/// <summary>All that one student or group has handed in.</summary>
/// <param name="Name">The submission's name. The results have a folder of the same name.</param>
/// <param name="Candidates">The versions that may count: the latest attempt first, and in each attempt the default folder first.</param>
internal sealed record ClassSubmission(string Name, IReadOnlyList<SubmittedVersion> Candidates)
{
    /// <summary>The default version, which counts if nothing speaks against it.</summary>
    public SubmittedVersion First => Candidates[0];

    /// <summary>The authors, as the download names them.</summary>
    public IReadOnlyList<Person> Authors { get; init; } = [Person.Called(Name)];

    /// <summary>Why the instructor must confirm the submission, such as a name with two readings; null for most.</summary>
    public string? Doubt { get; init; }

    /// <summary>The names of the submission's files and folders at the top of the download.</summary>
    public IEnumerable<string> Entries => Candidates.SelectMany(version => version.Entries).Distinct();

    /// <summary>The decision that chooses an attempt or a folder; null for most. Only the chosen versions are then candidates.</summary>
    public Decision? Choice { get; init; }

    /// <summary>The versions that would be candidates without that answer.</summary>
    public IReadOnlyList<SubmittedVersion> SetAside { get; init; } = [];

    /// <summary>The target of the time override in the submission's row; null without one, or if it is left to the default
    /// version.</summary>
    public OverrideTarget? OverrideTarget { get; init; }

    /// <summary>The candidates, and then the versions that are set aside.</summary>
    public IEnumerable<SubmittedVersion> Versions => Candidates.Concat(SetAside);

    /// <summary>The labels of all that was found, even of versions that are empty or that the instructor ignores.</summary>
    public IReadOnlyList<string> Labels { get; init; } = [];

    /// <summary>All names by which a decision can refer to the submission.</summary>
    public IEnumerable<string> Names => Entries.Prepend(Name).Concat(Candidates.Select(version => version.Label)).Distinct();

    /// <summary>Whether the submission has nothing but the skeleton.</summary>
    public bool IsUnchanged => Candidates.All(version => version.IsUnchanged);

    /// <summary>Whether the submission may have work, which it hasn't if it is the skeleton or has no sources.</summary>
    public bool MayHaveWork => !IsUnchanged && !First.IsEmpty;
}
