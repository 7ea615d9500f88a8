using System.Text;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>A class as it was read: the submissions in its download, and the students that they count for.</summary>
/// <remarks>
/// <para>The <i>download</i> is the archive or folder with all submissions, usually from a learning platform. <c>Downloads</c> lists and
/// unpacks it, <c>Platforms</c> knows how each platform names its files, <c>Clones</c> reads Git repositories, <c>Contents</c> finds
/// the lab's sources, and <c>Versions</c> makes versions of them. Then <c>Matching</c> decides whose work each submission is
/// (<see cref="Authorship"/>). To support another platform, derive from <see cref="Platform"/>, add the class to
/// <see cref="Platform.All"/>, and describe the platform in <c>grader/reference/downloads.md</c>.</para>
/// <para>The types form a chain:</para>
/// <list type="number">
/// <item>A <see cref="ClassEntry"/> is a file or a folder at the top of the <see cref="Download"/>, such as
/// <c>riveraana_11_2210_lab.zip</c>.</item>
/// <item>A <see cref="Platform"/> reads its name, and makes it an <see cref="Upload"/>, which has authors and perhaps a time.</item>
/// <item>The uploads that were handed in together are an attempt (<see cref="Attempts"/>).</item>
/// <item>An attempt has a <see cref="SourceVersion"/> for each folder that may be the work, usually one.</item>
/// <item>With a label and the attempt's time, each becomes a <see cref="SubmittedVersion"/>. Those of all attempts of a student or group
/// form a <see cref="ClassSubmission"/>.</item>
/// <item>A <see cref="Claim"/> ties a submission to a student of the roster.</item>
/// </list>
/// <para>The import grades nothing, so it only lists the candidates. <see cref="VersionChoice"/> decides which of them counts.</para>
/// <para>A change must preserve this: a final score is either right or left empty. So all ids, names, groups and times are collected before
/// anything is decided, and a contradiction becomes a question for the instructor, whose answers are the <see cref="Decisions"/>.
/// <c>TruthTests</c> checks this on generated classes whose right scores are known.</para>
/// </remarks>
internal sealed record ClassImport(ImportSettings Settings, ClassListing Listing, Authorship Authorship)
{
    /// <summary>The submissions to grade, sorted by name.</summary>
    public IReadOnlyList<ClassSubmission> Submissions => Authorship.Submissions;

    /// <summary>Reads a class, without writing anything.</summary>
    /// <exception cref="InputException">The download can't be read, or a decision names an unknown student.</exception>
    public static ClassImport Read(UserPath path, ResultsLayout results, ImportSettings settings)
    {
        var listing = ClassFolder.List(path, results, settings);
        return new ClassImport(
            settings, listing, new Authorship(settings.Roster, listing.Submissions, settings.Decisions, settings.HasTeams));
    }

    /// <summary>Says how the download and the rosters were read, one sentence each.</summary>
    public IEnumerable<string> Facts() => Settings.Roster.Facts.Prepend(Listing.Fact).Concat(Settings.Decisions.Facts);

    /// <summary>Lists what the instructor should check, apart from the open questions, one sentence each.</summary>
    public IEnumerable<string> Warnings() =>
    [
        .. Listing.LeftOut.Concat(Settings.Roster.LeftOut).Where(item => !item.IsRoutine)
            .GroupBy(item => item.Reason, item => item.Name)
            .Select(names => $"{NameList.Of(names)} {(names.Count() == 1 ? "is" : "are")} skipped: {names.Key}."),
        .. Settings.Roster.Notes,
        .. Authorship.Notes,
    ];
}

/// <summary>All that is known about a class before its download is read.</summary>
internal sealed record ImportSettings
{
    /// <summary>The lab's name, which the names of repositories often contain.</summary>
    public string Lab { get; init; } = "";

    /// <summary>Opens the submissions. All commands set it; tests leave it null to know submissions only by their names.</summary>
    public SourceInspector? Inspector { get; init; }

    /// <summary>Whether the roster's groups are teams that share a submission; null if <c>--teams</c> isn't given.</summary>
    public bool? HasTeams { get; init; }

    /// <summary>The students; their ids settle names that can be read in several ways.</summary>
    public Roster Roster { get; init; } = Roster.None;

    public Decisions Decisions { get; init; } = Decisions.None;

    /// <summary>The names of the submissions that the results folder has seen, the oldest first.</summary>
    public IReadOnlyList<EarlierName> EarlierNames { get; init; } = [];

    /// <summary>Finds the target of a submission's time override, as <see cref="OverrideTargetFinder.FindUnlessDefault"/> does.</summary>
    public Func<string, IReadOnlyList<string>, OverrideTarget?> FindOverrideTarget { get; init; } = (_, _) => null;

    /// <summary>The platform that the download is from; null to decide by its names.</summary>
    public Platform? Platform { get; init; }

    /// <summary>The encoding of the names in a zip archive, if they are not Unicode; null for none.</summary>
    public Encoding? Encoding { get; init; }

    /// <summary>Cancels the reading.</summary>
    public CancellationToken Cancel { get; init; }

    /// <summary>Adds what is needed to open the submissions of a lab.</summary>
    /// <inheritdoc cref="SourceInspector"/>
    public ImportSettings For(LabCatalog catalog, Lab lab, IReadOnlyList<string> withReference) => this with
    {
        Lab = lab.Name,
        Inspector = new SourceInspector(catalog, lab, withReference),
    };
}
