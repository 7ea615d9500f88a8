namespace Labs.Grader.Classes;

/// <summary>The versions of a submission that the instructor has chosen, by writing 'counts' or a login beside them in
/// <c>decisions.csv</c>.</summary>
/// <remarks>
/// <para>A row may name a whole attempt, as <c>lab.zip</c> does, or a single version, as <c>lab.zip/old</c> and <c>lab.zip~3f2a91c</c> do.
/// Each run that finds new versions begins a <i>round</i> (see <see cref="SeenWork"/>). If several rows choose a version, these rules
/// narrow them down, in this order:</para>
/// <list type="number">
/// <item>Only the attempts with an answer of the latest round stay. So a later answer replaces one about another attempt.</item>
/// <item>A row for a single version comes before one for a whole attempt, even if it is older.</item>
/// <item>A later round comes before an earlier one.</item>
/// </list>
/// </remarks>
/// <param name="Versions">The versions of all rows that are left, in their former order.</param>
/// <param name="Answer">The first of these rows.</param>
internal sealed record ChosenVersions(List<FoundVersion> Versions, Decision Answer)
{
    /// <summary>Finds the chosen versions; null if no row chooses any.</summary>
    public static ChosenVersions? Among(List<FoundVersion> versions, string submission, Decisions decisions)
    {
        var rows = versions.SelectMany(version => RowsThatChoose(version, submission, decisions)).ToList();
        if (rows.Count == 0) return null;

        int latestRound = rows.Max(row => row.Answer.Round);
        var attempts = rows.Where(row => row.Answer.Round == latestRound).Select(row => row.Version.AttemptsAgo).ToHashSet();
        var ofAttempts = rows.FindAll(row => attempts.Contains(row.Version.AttemptsAgo));

        var mostSpecific = ofAttempts.Exists(row => row.IsForOneVersion) ? ofAttempts.FindAll(row => row.IsForOneVersion) : ofAttempts;

        int winningRound = mostSpecific.Max(row => row.Answer.Round);
        var winners = mostSpecific.FindAll(row => row.Answer.Round == winningRound);
        return new ChosenVersions([.. winners.Select(row => row.Version).Distinct()], winners[0].Answer);
    }

    private static IEnumerable<Row> RowsThatChoose(FoundVersion version, string submission, Decisions decisions) =>
        from name in version.Entries.Append(version.Label).Append(SubmittedVersion.NameWithHash(version.Label, version.Sources.Hash))
        let answer = decisions.ChoiceOf(name)
        where answer is not null
        select new Row(version, answer, IsForOneVersion: name != submission && !version.Entries.Contains(name));

    private sealed record Row(FoundVersion Version, Decision Answer, bool IsForOneVersion);
}
