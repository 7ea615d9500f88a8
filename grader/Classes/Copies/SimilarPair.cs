namespace Labs.Grader.Classes;

/// <summary>Two submissions and how much code they share, for the plagiarism check <c>labs copies</c>.</summary>
/// <param name="Shared">The number of <see cref="Fingerprints"/> that both submissions have.</param>
internal sealed record SimilarPair(ComparedSubmission First, ComparedSubmission Second, int Shared)
{
    /// <summary>The least <see cref="Percent"/> at which a pair is worth a look.</summary>
    public const int PercentMin = 20;

    // The smallest denominator of Percent. In a submission with fewer fingerprints, a few chance matches would give a high percentage.
    private const int FingerprintsMin = 20;

    private const int AlwaysListed = 50;

    /// <summary>The percentage of the smaller submission's fingerprints that also occur in the other submission.</summary>
    public int Percent => Shared * 100 / Math.Max(FingerprintsMin, Math.Min(First.Prints.Count, Second.Prints.Count));

    /// <summary>Compares the submissions with each other and with the course's solutions, and lists the most similar pair first.</summary>
    /// <remarks>Two submissions of the same team are not compared. Those from outside the class
    /// (<see cref="ComparedSubmission.IsFromOutsideClass"/>) are compared only with the class's submissions.</remarks>
    /// <param name="solutions">The reference solution and its variants. They resemble each other, so each submission is paired only with
    /// the most similar solution.</param>
    public static IReadOnlyList<SimilarPair> RankPairs(
        IReadOnlyList<ComparedSubmission> submissions, IReadOnlyList<ComparedSubmission>? solutions = null) =>
    [
        .. submissions.Index()
            .SelectMany(one => submissions.Skip(one.Index + 1), (one, other) => (First: one.Item, Second: other))
            .Where(pair => pair.First.Group != pair.Second.Group && !(pair.First.IsFromOutsideClass && pair.Second.IsFromOutsideClass))
            .Select(pair => Of(pair.First, pair.Second))
            .Concat(submissions.Where(one => !one.IsFromOutsideClass)
                .Select(one => solutions?.Select(solution => Of(one, solution)).MaxBy(pair => (pair.Percent, pair.Shared)))
                .OfType<SimilarPair>())
            .OrderByDescending(pair => pair.Percent)
            .ThenByDescending(pair => pair.Shared)
            .ThenBy(pair => pair.First.Name, StringComparer.Ordinal)
            .ThenBy(pair => pair.Second.Name, StringComparer.Ordinal),
    ];

    /// <summary>Chooses the first of the ranked pairs, and the first pair of each submission that is in none of those.</summary>
    /// <remarks>Twelve copies of one solution already make 66 pairs, which must not crowd out the copies of other students.</remarks>
    public static List<SimilarPair> ChooseToList(IEnumerable<SimilarPair> ranked)
    {
        var named = new HashSet<ComparedSubmission>(ReferenceEqualityComparer.Instance);
        return [.. ranked.TakeWhile(pair => pair.Percent >= PercentMin)
            .Where((pair, i) => named.Add(pair.First) | named.Add(pair.Second) | i < AlwaysListed)];
    }

    private static SimilarPair Of(ComparedSubmission first, ComparedSubmission second) =>
        new(first, second, first.Prints.SharedWith(second.Prints).Count());
}

/// <summary>A submission, or one of the course's solutions, with the fingerprints by which it is compared.</summary>
/// <param name="Name">The name that the report shows.</param>
/// <param name="Group">Identifies the team, whose members may share code. A submission without a team has a group of its own.</param>
internal sealed record ComparedSubmission(string Name, string Group, IReadOnlyList<SourceFile> Files, Fingerprints Prints)
{
    /// <summary>The name of the folder to which the sources are written if the instructor exports them.</summary>
    public string Folder { get; init; } = Name;

    /// <summary>Whether this is work from outside the class, such as last year's. It is not under suspicion, but may have been
    /// copied.</summary>
    public bool IsFromOutsideClass { get; init; }
}
