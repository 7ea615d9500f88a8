using System.Text;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>The first step in grading a whole class: finds the submissions in the instructor's download, and works out whose they
/// are.</summary>
/// <remarks>
/// <para>The <i>download</i> is the archive or folder with everyone's work, usually from a learning platform such as Canvas. Its contents
/// pass through these types:</para>
/// <list type="number">
/// <item>A <see cref="ClassEntry"/> is a file or a folder at the top of the <see cref="Download"/>, such as
/// <c>riveraana_11_2210_lab.zip</c>.</item>
/// <item>A <see cref="Platform"/> parses the entry's name into an <see cref="Upload"/>, which has authors and perhaps a time.</item>
/// <item>The uploads that were handed in together form an <i>attempt</i> (<see cref="Attempts"/>).</item>
/// <item>An attempt has a <see cref="SourceVersion"/> for each folder that may hold the student's work, usually just one.</item>
/// <item>Given a label and the attempt's time, each of these becomes a <see cref="SubmittedVersion"/>. The versions from all attempts of a
/// student or group form a <see cref="ClassSubmission"/>.</item>
/// <item>A <see cref="Claim"/> ties a submission to a student on the roster. <see cref="Authorship"/> holds the outcome.</item>
/// </list>
/// <para>The import grades nothing, so it only lists the versions that may count. <see cref="VersionChoice"/> picks one later.</para>
/// <para>A change must preserve this: a final score is either right or left empty. So all ids, names, groups and times are collected before
/// anything is decided, and a contradiction becomes a question for the instructor, whose answers are the <see cref="Decisions"/>.
/// <c>TruthTests</c> checks this on generated classes whose right scores are known.</para>
/// <para>The code is in the subfolders: <c>Downloads</c> lists and unpacks the download, <c>Platforms</c> parses each platform's file
/// names, <c>Clones</c> reads Git repositories, <c>Contents</c> finds the lab's sources, <c>Versions</c> builds the versions, and
/// <c>Matching</c> finds their authors. To support another platform, derive from <see cref="Platform"/>, add the class to
/// <see cref="Platform.All"/>, and describe the platform in <c>grader/reference/downloads.md</c>.</para>
/// </remarks>
/// <param name="Listing">The submissions and the skipped entries, before the authors are matched with the roster.</param>
internal sealed record ClassImport(ImportSettings Settings, ClassListing Listing, Authorship Authorship)
{
    /// <summary>The submissions to grade, sorted by name.</summary>
    public IReadOnlyList<ClassSubmission> Submissions => Authorship.Submissions;

    /// <summary>Reads the download at <paramref name="path"/>, without writing anything.</summary>
    /// <param name="results">The results folder. Grading may need copies of submissions there, but the import only chooses their
    /// paths.</param>
    /// <exception cref="InputException">The download can't be read, or a decision names an unknown student.</exception>
    public static ClassImport Read(UserPath path, ResultsLayout results, ImportSettings settings)
    {
        var listing = SubmissionLister.List(path, results, settings);
        return new ClassImport(
            settings, listing, new Authorship(settings.Roster, listing.Submissions, settings.Decisions, settings.HasTeams));
    }

    /// <summary>Lists sentences that tell the instructor how the download, the rosters and the decisions were interpreted.</summary>
    public IEnumerable<string> Facts() => Settings.Roster.Facts.Prepend(Listing.Fact).Concat(Settings.Decisions.Facts);

    /// <summary>Lists what the instructor should check, such as skipped files. Questions that need an answer are not included.</summary>
    public IEnumerable<string> Warnings() =>
    [
        // The skipped entries of the download and rows of the roster. Routine cases, such as hidden files, need no warning, and
        // Roster.SkippedText has the rows that must be quoted.
        .. Listing.LeftOut.Concat(Settings.Roster.LeftOut).Where(item => item is { IsRoutine: false, Cells: [] })
            .GroupBy(item => item.Reason, item => item.Name)
            .Select(names => $"{NameList.JoinShortened(names)} {(names.Count() == 1 ? "is" : "are")} skipped: {names.Key}."),
        .. Settings.Roster.Notes,
        .. Authorship.Notes,
    ];
}

/// <summary>The inputs of an import besides the download itself: the options, the roster, and what earlier runs have recorded.</summary>
internal sealed record ImportSettings
{
    /// <summary>The lab's name, which the names of repositories often contain.</summary>
    public string Lab { get; init; } = "";

    /// <summary>Finds and reads the lab's sources in a submission. It is null only in tests that need just the submissions'
    /// names.</summary>
    public SourceInspector? Inspector { get; init; }

    /// <summary>Whether the roster's groups are teams that share a submission; null if <c>--teams</c> isn't given.</summary>
    public bool? HasTeams { get; init; }

    /// <summary>The students of the class. Their ids also help to parse ambiguous file names.</summary>
    public Roster Roster { get; init; } = Roster.None;

    /// <summary>The instructor's answers in <c>decisions.csv</c>.</summary>
    public Decisions Decisions { get; init; } = Decisions.None;

    /// <summary>The submission names that earlier runs have recorded in the results folder, the oldest first.</summary>
    public IReadOnlyList<EarlierName> EarlierNames { get; init; } = [];

    /// <summary>Finds the attempt to which a submission time that the instructor has entered by hand applies.</summary>
    /// <remarks>It takes the submission's name and its versions' hashes. It returns null if there is no such time, or if the time simply
    /// goes to the version that counts by default.</remarks>
    public Func<string, IReadOnlyList<string>, OverrideTarget?> FindOverrideTarget { get; init; } = (_, _) => null;

    /// <summary>The platform that the download is from; null to detect it from the file names.</summary>
    public Platform? Platform { get; init; }

    /// <summary>The encoding of file names in zip archives that don't use Unicode; null if none was specified.</summary>
    public Encoding? Encoding { get; init; }

    public CancellationToken Cancel { get; init; }

    /// <summary>Returns a copy with the <see cref="Lab"/> and the <see cref="Inspector"/> for the given lab.</summary>
    /// <param name="withReference">The labs, among those that this lab builds on, for which the reference solution or a model replaces the
    /// student's code.</param>
    public ImportSettings WithLab(LabCatalog catalog, Lab lab, IReadOnlyList<string> withReference) => this with
    {
        Lab = lab.Name,
        Inspector = new SourceInspector(catalog, lab, withReference),
    };
}
