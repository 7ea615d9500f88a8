using System.Text;
using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>All that is known about a class before its download is read.</summary>
internal sealed record ImportSettings
{
    /// <summary>The lab's name, which the names of repositories often contain.</summary>
    public string Lab { get; init; } = "";

    /// <summary>The labs that students hand in: the graded one, and those below it that no reference solution replaces.</summary>
    public IReadOnlyList<string> Labs { get; init; } = [];

    /// <summary>Opens the submissions; null to know them only by their names.</summary>
    public SourceInspector? Inspector { get; init; }

    /// <summary>Whether the roster's groups are teams that share a submission; null to decide by the roster and the download.</summary>
    public bool? HasTeams { get; init; }

    /// <summary>The students; their ids settle names that can be read in several ways.</summary>
    public Roster Roster { get; init; } = Roster.None;

    /// <summary>The instructor's decisions.</summary>
    public Decisions Decisions { get; init; } = Decisions.None;

    /// <summary>The platform that the download is from; null to decide by its names.</summary>
    public Platform? Platform { get; init; }

    /// <summary>The encoding of the names in a zip archive, if they are not Unicode; null to guess it.</summary>
    public Encoding? Encoding { get; init; }

    /// <summary>Cancels the reading.</summary>
    public CancellationToken Cancel { get; init; }

    /// <summary>Adds what is needed to open the submissions of a lab.</summary>
    /// <inheritdoc cref="SourceInspector(LabCatalog, Testing.Lab, IReadOnlyList{string})"/>
    public ImportSettings For(LabCatalog catalog, Lab lab, IReadOnlyList<string> withReference) => this with
    {
        Lab = lab.Name,
        Labs = [lab.Name, .. lab.BuildsOn.Except(withReference)],
        Inspector = new SourceInspector(catalog, lab, withReference),
    };
}
