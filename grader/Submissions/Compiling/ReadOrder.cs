using Labs.Grader.Processes;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>A request to read the sources of one submission.</summary>
/// <param name="Choice">The submission.</param>
/// <param name="Lab">The lab's name.</param>
internal sealed record ReadOrder(SubmissionChoice Choice, string Lab)
{
    /// <summary>Whether the submission is a folder that can be listed, and has no archive.</summary>
    public bool IsPlainFolder()
    {
        if (!Directory.Exists(Choice.Folder)) return false;
        try
        {
            using var files = HandedInFiles.Open(Choice.Folder, new ArchiveBudget(ArchiveLimits.Submission));
            return files.Archives.Count == 0;
        }
        catch (Exception error) when (error is InputException or IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Returns the order for a process in a sandbox, and the access that it needs.</summary>
    public (ReadOrder Order, SandboxAccess Access) Confined()
    {
        var (catalog, below) = (Choice.Catalog, Choice.Catalog.LabOf(Lab).BuildsOn);
        if (below.Count + Choice.WithReference.Count > 0) catalog = catalog with { KnownSolutions = catalog.SolutionsFolder };
        string[] readable =
        [
            Choice.Folder,
            catalog.LabsFolder,
            // The submission may be 'labs/kv-raft' or its folder 'src', beside 'labs/raft'.
            .. below.SelectMany(lab => (string[])[Path.Combine(Choice.Folder, "..", lab), Path.Combine(Choice.Folder, "../..", lab)]),
            .. Choice.WithReference.Select(lab => Path.Combine(catalog.SolutionsFolder, lab)),
        ];
        return (this with { Choice = Choice with { Catalog = catalog } }, SandboxAccess.Reading(readable));
    }

    /// <summary>Reads the sources in this process.</summary>
    /// <exception cref="InputException">The submission is missing or invalid.</exception>
    public ReadSubmission Read()
    {
        var lab = Choice.Catalog.LabOf(Lab);
        var sources = Choice.Read(lab);
        List<LabSources> labs = [Submitted(lab, sources)];
        foreach (var below in Choice.Catalog.LabsBelow(lab))
        {
            var (other, isSubmitted) = Choice.ReadBelow(below, lab);
            labs.Add(isSubmitted ? Submitted(below, other) : new(below.Name, below.Assembly, other.Files) { IsReference = true });
        }

        return new ReadSubmission(labs, sources.Root);
    }

    private LabSources Submitted(Lab lab, SubmissionSources sources)
    {
        var present = sources.Files.Select(file => file.Path).ToHashSet(StringComparer.OrdinalIgnoreCase);
        return new LabSources(lab.Name, lab.Assembly, sources.Files)
        {
            Spares = [.. SkeletonOf(lab).Where(file => !present.Contains(file.Path))],
            Note = sources.Note,
            Links = sources.Links,
        };
    }

    // In a student's repository, the skeleton's folder has the student's own work. An error there must not stop another submission.
    private IReadOnlyList<SourceFile> SkeletonOf(Lab lab)
    {
        try
        {
            return SubmissionLocator.ReadSkeleton(Choice.Catalog, lab);
        }
        catch (InputException)
        {
            return [];
        }
    }
}

/// <summary>The sources of a submission for one lab.</summary>
/// <param name="Labs">Those of the lab, then those of the labs that it builds on.</param>
/// <param name="Root">The folder to which their paths are relative; null if they are in an archive.</param>
internal sealed record ReadSubmission(IReadOnlyList<LabSources> Labs, string? Root);
