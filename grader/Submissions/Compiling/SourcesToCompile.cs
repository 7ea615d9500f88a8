using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>A submission that has been read into memory: all the sources that must be compiled to grade one lab.</summary>
/// <remarks>A lab may build on lower labs, as a key/value service builds on Raft. The sources of a lower lab are the student's own, unless
/// the user has chosen the instructor's reference solution.</remarks>
/// <param name="Labs">The sources of the graded lab, followed by those of its lower labs.</param>
/// <param name="Root">The folder to which the source paths are relative; null if the files are in an archive.</param>
internal sealed record SourcesToCompile(IReadOnlyList<LabSources> Labs, string? Root)
{
    /// <summary>Reads the sources for the lab with the given name.</summary>
    /// <param name="choice">The submission that the user has named, and what stands in for each lower lab.</param>
    /// <exception cref="InputException">The submission is missing or invalid.</exception>
    public static SourcesToCompile Read(SubmissionChoice choice, string name)
    {
        var lab = choice.Catalog.LabOf(name);
        var sources = choice.Read(lab);
        List<LabSources> labs = [PrepareSubmitted(lab, sources, StarterCodeOf(choice.Catalog, lab))];
        // LabsBelow leaves out a lower lab that the tests replace with a fake, because such a lab needs no sources.
        foreach (var lower in choice.LabsBelow(lab))
        {
            var (lowerSources, isSubmitted) = choice.ReadBelow(lower, lab);
            labs.Add(isSubmitted
                ? PrepareSubmitted(lower, lowerSources, StarterCodeOf(choice.Catalog, lower))
                : PrepareReference(lower, lowerSources));
        }

        return new SourcesToCompile(labs, sources.Root);
    }

    /// <summary>Computes the hash that a grade records for a submission, without compiling it; empty if the files can't be read.</summary>
    /// <remarks>The hash covers the paths and contents of the student's files in this lab and its lower labs. It doesn't cover reference
    /// solutions, or files that are filled in from the starter code.</remarks>
    public static string HashOf(SubmissionChoice choice, Lab lab)
    {
        try
        {
            return SourceHash.Of(LabSources.SubmittedFiles(Read(choice, lab.Name).Labs));
        }
        catch (InputException)
        {
            return "";
        }
    }

    /// <summary>Hashes the reference solutions of the given labs; returns an empty string if no lab is given.</summary>
    public static string HashOfReferences(LabCatalog catalog, IReadOnlyList<string> labs) => labs.Count == 0
        ? ""
        : SourceHash.Of(labs.SelectMany(lab => SubmissionLocator.ReadSolution(catalog, catalog.LabOf(lab)).Files));

    /// <summary>Prepares a lab's reference solution for the compiler.</summary>
    public static LabSources PrepareReference(Lab lab, SubmissionSources sources) =>
        new(lab.Name, lab.Assembly, sources.Files) { IsReference = true };

    /// <summary>Prepares a student's files of one lab for the compiler.</summary>
    /// <param name="skeleton">The lab's starter code, from which the compiler may fill in files that the student has left out.</param>
    public static LabSources PrepareSubmitted(Lab lab, SubmissionSources sources, IReadOnlyList<SourceFile> skeleton)
    {
        var present = sources.Files.Select(file => file.Path).ToHashSet(StringComparer.OrdinalIgnoreCase);
        return new LabSources(lab.Name, lab.Assembly, sources.Files)
        {
            FallbackFiles = [.. skeleton.Where(file => !present.Contains(file.Path))],
            // These only go into messages. Note mentions duplicate copies of the files. Links are the symbolic links that were skipped.
            // LinkedFile is an error about a file that the project file includes from outside src, which the grader doesn't compile.
            Note = sources.Note,
            Links = sources.Links,
            LinkedFile = sources.Root is null ? null : LinkedFiles.FirstIn(sources.Root, $"{lab.Name}/src/{lab.Assembly}.csproj"),
        };
    }

    // The starter code is read from the lab's src folder in the course's repository. In a student's repository, that folder holds the
    // student's own work instead, which may be invalid. Grading another submission there must still work, so go on without starter code.
    private static IReadOnlyList<SourceFile> StarterCodeOf(LabCatalog catalog, Lab lab)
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
