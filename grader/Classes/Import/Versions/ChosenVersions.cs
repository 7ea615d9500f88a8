namespace Labs.Grader.Classes;

/// <summary>Works out which versions of a submission the instructor has chosen, when the rows of <c>decisions.csv</c> may
/// disagree.</summary>
/// <remarks>
/// <para>A student may hand in several attempts, and an attempt may contain several versions (folders with sources). The instructor chooses
/// by writing 'counts' or a login beside a name. That name is either a whole attempt, such as <c>lab.zip</c>, or a single version, such as
/// <c>lab.zip/old</c> or <c>lab.zip~3f2a91c</c>.</para>
/// <para>Rows accumulate as the instructor downloads new work and chooses again. A row's age is its <i>round</i>, a counter that goes up
/// with each run that finds new versions (see <see cref="VersionRounds"/>). These rules narrow the rows down, in this order:</para>
/// <list type="number">
/// <item>Only the attempts that have a row from the latest round remain. So choosing another attempt later replaces the earlier
/// choice.</item>
/// <item>A row for a single version beats a row for a whole attempt, even if it is older.</item>
/// <item>A row from a later round beats one from an earlier round.</item>
/// </list>
/// </remarks>
/// <param name="Versions">The versions that the winning rows choose, in their original order.</param>
/// <param name="Answer">The first of the winning rows.</param>
internal sealed record ChosenVersions(List<FoundVersion> Versions, Decision Answer)
{
    /// <summary>Finds the chosen versions, or returns null if no row chooses any.</summary>
    /// <param name="submission">The submission's name, such as <c>ana</c>.</param>
    public static ChosenVersions? FindAmong(List<FoundVersion> versions, string submission, Decisions decisions)
    {
        var rows = versions.SelectMany(version => RowsThatChoose(version, submission, decisions)).ToList();
        if (rows.Count == 0) return null;

        // Rule 1. AttemptsAgo identifies a version's attempt.
        int latestRound = rows.Max(row => row.Answer.Round);
        var attemptsChosenLast = rows.Where(row => row.Answer.Round == latestRound).Select(row => row.Version.AttemptsAgo).ToHashSet();
        var remaining = rows.FindAll(row => attemptsChosenLast.Contains(row.Version.AttemptsAgo));

        // Rule 2.
        var mostSpecific = remaining.Exists(row => row.IsForOneVersion) ? remaining.FindAll(row => row.IsForOneVersion) : remaining;

        // Rule 3.
        int winningRound = mostSpecific.Max(row => row.Answer.Round);
        var winners = mostSpecific.FindAll(row => row.Answer.Round == winningRound);
        return new ChosenVersions([.. winners.Select(row => row.Version).Distinct()], winners[0].Answer);
    }

    // A row can name a version in three ways: by a file or folder of its attempt (Entries, such as 'lab.zip'), by its label
    // ('lab.zip/old'), or by its label with the hash of its sources ('lab.zip~3f2a91c').
    private static IEnumerable<Row> RowsThatChoose(FoundVersion version, string submission, Decisions decisions) =>
        from name in version.Entries.Append(version.Label).Append(SubmittedVersion.NameWithHash(version.Label, version.Sources.Hash))
        let answer = decisions.ChoiceOf(name)
        where answer is not null
        select new Row(version, answer, IsForOneVersion: name != submission && !version.Entries.Contains(name));

    private sealed record Row(FoundVersion Version, Decision Answer, bool IsForOneVersion);
}
