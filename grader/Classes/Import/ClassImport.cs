namespace Labs.Grader.Classes;

/// <summary>A class as it was read: the submissions in its download, and the students that they count for.</summary>
/// <param name="Settings">The roster, the decisions and the options.</param>
/// <param name="Listing">The download.</param>
/// <param name="Authorship">The submissions to grade, and their authors.</param>
internal sealed record ClassImport(ImportSettings Settings, ClassListing Listing, Authorship Authorship)
{
    /// <summary>The submissions to grade, sorted by name.</summary>
    public IReadOnlyList<ClassSubmission> Submissions => Authorship.Submissions;

    /// <summary>Reads a class, without writing anything.</summary>
    /// <param name="path">The download: a folder or an archive.</param>
    /// <param name="results">The folder for the results.</param>
    /// <param name="settings">The roster, the decisions and the options.</param>
    /// <exception cref="InputException">The download can't be read, or a decision names an unknown student.</exception>
    public static ClassImport Read(UserPath path, ResultsLayout results, ImportSettings settings)
    {
        var listing = ClassFolder.List(path, results, settings);
        return new ClassImport(
            settings, listing, new Authorship(settings.Roster, listing.Submissions, settings.Decisions, settings.HasTeams));
    }

    /// <summary>Says how the download and the rosters were read, one sentence each.</summary>
    public IEnumerable<string> Facts() => Settings.Roster.Facts.Prepend(Listing.Fact);

    /// <summary>Lists what the instructor should check, apart from the unresolved cases, one sentence each.</summary>
    public IEnumerable<string> Warnings()
    {
        var known = Listing.Submissions.SelectMany(submission => submission.Names.Concat(submission.Labels))
            .Concat(Listing.LeftOut.Select(entry => entry.Name))
            .Concat(Listing.IgnoredNames);
        return
        [
            .. Listing.LeftOut.Concat(Settings.Roster.LeftOut).Where(one => !one.IsRoutine)
                .GroupBy(one => one.Reason, one => one.Name)
                .Select(same => $"{NameList.Of(same)} {(same.Count() == 1 ? "is" : "are")} skipped: {same.Key}."),
            .. Settings.Roster.Notes,
            .. Settings.Decisions.Unused(known),
            .. Authorship.Notes,
        ];
    }
}
