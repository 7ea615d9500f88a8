namespace Labs.Grader.Classes;

/// <summary>Two submissions with common fingerprints.</summary>
/// <param name="Shared">The number of common fingerprints.</param>
internal sealed record SimilarPair(ComparedSubmission First, ComparedSubmission Second, int Shared)
{
    // With fewer fingerprints, a high percentage could be chance.
    private const int CountMin = 20;

    /// <summary>The share of the smaller submission that is also in the other, in percent.</summary>
    public int Percent => Shared * 100 / Math.Max(CountMin, Math.Min(First.Prints.Count, Second.Prints.Count));

    /// <summary>Compares all submissions with each other, and sorts the pairs by similarity.</summary>
    /// <param name="solutions">The course's solutions. They resemble each other, so a submission is paired only with the nearest.</param>
    public static IReadOnlyList<SimilarPair> Among(
        IReadOnlyList<ComparedSubmission> submissions, IReadOnlyList<ComparedSubmission>? solutions = null) =>
    [
        .. submissions.Index()
            .SelectMany(one => submissions.Skip(one.Index + 1), (one, other) => (First: one.Item, Second: other))
            .Where(pair => pair.First.Group != pair.Second.Group && !(pair.First.IsKnown && pair.Second.IsKnown))
            .Select(pair => Of(pair.First, pair.Second))
            .Concat(submissions.Where(one => !one.IsKnown)
                .Select(one => solutions?.Select(solution => Of(one, solution)).MaxBy(pair => (pair.Percent, pair.Shared)))
                .OfType<SimilarPair>())
            .OrderByDescending(pair => pair.Percent)
            .ThenByDescending(pair => pair.Shared)
            .ThenBy(pair => pair.First.Name, StringComparer.Ordinal)
            .ThenBy(pair => pair.Second.Name, StringComparer.Ordinal),
    ];

    private static SimilarPair Of(ComparedSubmission first, ComparedSubmission second) =>
        new(first, second, first.Prints.SharedWith(second.Prints).Count());
}

/// <summary>A submission with its fingerprints.</summary>
/// <param name="Name">The display name.</param>
/// <param name="Group">The group: submissions of the same group may be similar.</param>
internal sealed record ComparedSubmission(string Name, string Group, IReadOnlyList<SourceFile> Files, Fingerprints Prints)
{
    /// <summary>The name of the folder for its sources.</summary>
    public string Folder { get; init; } = Name;

    /// <summary>Whether it is only compared with others, such as a submission of last year.</summary>
    public bool IsKnown { get; init; }
}
