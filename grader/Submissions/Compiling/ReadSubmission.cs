using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>The sources of a submission for one lab.</summary>
/// <param name="Labs">Those of the lab, then those of the labs that it builds on.</param>
/// <param name="Root">The folder to which their paths are relative; null if they are in an archive.</param>
internal sealed record ReadSubmission(IReadOnlyList<LabSources> Labs, string? Root)
{
    /// <summary>Reads the sources.</summary>
    /// <exception cref="InputException">The submission is missing or invalid.</exception>
    public static ReadSubmission Of(SubmissionChoice choice, string name)
    {
        var lab = choice.Catalog.LabOf(name);
        var sources = choice.Read(lab);
        List<LabSources> labs = [Submitted(lab, sources, SkeletonOf(choice.Catalog, lab))];
        foreach (var below in choice.LabsBelow(lab))
        {
            var (other, isSubmitted) = choice.ReadBelow(below, lab);
            labs.Add(isSubmitted ? Submitted(below, other, SkeletonOf(choice.Catalog, below)) : Reference(below, other));
        }

        return new ReadSubmission(labs, sources.Root);
    }

    /// <summary>Hashes all files of a submission as in its result; empty if they can't be read.</summary>
    public static string HashOf(SubmissionChoice choice, Lab lab)
    {
        try
        {
            return SourceHash.Of(LabSources.SubmittedFiles(Of(choice, lab.Name).Labs));
        }
        catch (InputException)
        {
            return "";
        }
    }

    /// <summary>Hashes the reference solutions of some labs; returns an empty text if there are none.</summary>
    public static string HashOfReferences(LabCatalog catalog, IReadOnlyList<string> labs) => labs.Count == 0
        ? ""
        : SourceHash.Of(labs.SelectMany(lab => SubmissionLocator.ReadSolution(catalog, catalog.LabOf(lab)).Files));

    /// <summary>Prepares a lab's reference solution for the compiler.</summary>
    public static LabSources Reference(Lab lab, SubmissionSources sources) =>
        new(lab.Name, lab.Assembly, sources.Files) { IsReference = true };

    /// <summary>Prepares a student's files of one lab for the compiler.</summary>
    public static LabSources Submitted(Lab lab, SubmissionSources sources, IReadOnlyList<SourceFile> skeleton)
    {
        var present = sources.Files.Select(file => file.Path).ToHashSet(StringComparer.OrdinalIgnoreCase);
        return new LabSources(lab.Name, lab.Assembly, sources.Files)
        {
            FallbackFiles = [.. skeleton.Where(file => !present.Contains(file.Path))],
            Note = sources.Note,
            Links = sources.Links,
            LinkedFile = sources.Root is null ? null : LinkedFiles.FirstIn(sources.Root, $"{lab.Name}/src/{lab.Assembly}.csproj"),
        };
    }

    // In a student's repository, the skeleton's folder has the student's own work. An error there must not stop another submission.
    private static IReadOnlyList<SourceFile> SkeletonOf(LabCatalog catalog, Lab lab)
    {
        try
        {
            return SubmissionLocator.ReadSkeleton(catalog, lab);
        }
        catch (InputException)
        {
            return [];
        }
    }
}
