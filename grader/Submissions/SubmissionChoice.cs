using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>The submission that the command line names.</summary>
/// <param name="Catalog">The course, which has the default submission.</param>
/// <param name="Given">The submission's folder as given by the user; null for the default.</param>
/// <param name="WithReference">The lower labs for which the reference solution replaces the submission.</param>
internal sealed record SubmissionChoice(LabCatalog Catalog, UserPath? Given, IReadOnlyList<string> WithReference)
{
    /// <summary>The lower labs that the user wants the suite's models to replace; null for the course's default.</summary>
    public IReadOnlyList<string>? WithModel { get; init; }

    /// <summary>The sources as they were read earlier, which are compiled in place of the folder's; null to read the folder.</summary>
    public ReadSubmission? Recorded { get; init; }

    /// <summary>The submission's folder or archive.</summary>
    public string Folder => Given?.Full ?? Catalog.DefaultSubmission;

    /// <summary>The name of the folder, or of the archive without its extension.</summary>
    public string Name => Archive.NameOf(Path.GetFileName(Path.TrimEndingDirectorySeparator(Path.GetFullPath(Folder))));

    /// <inheritdoc cref="ModelChoice.Of"/>
    public IReadOnlyList<string> ModelsOf(Lab lab) => ModelChoice.Of(lab, WithModel, WithReference);

    /// <summary>Whether this is the student's own work, with or without models.</summary>
    public bool IsOwnWork => Given is null && WithReference is [];

    /// <summary>Lists the lower labs whose sources are compiled, which are those without a model.</summary>
    public IReadOnlyList<Lab> LabsBelow(Lab lab) => Catalog.LabsBelow(lab, except: ModelsOf(lab));

    /// <summary>Checks that the graded lab builds on all labs of <see cref="WithReference"/>, and that their solutions exist.</summary>
    /// <exception cref="InputException">It does not build on one of them, or a solution is missing.</exception>
    public void CheckReferences(Lab lab)
    {
        foreach (string name in WithReference.Except(lab.BuildsOn))
        {
            throw new InputException(lab.BuildsOn.Count == 0
                ? $"{lab.Name} builds on no other lab; remove --with-reference {name}"
                : $"{lab.Name} does not build on '{name}'; {Nearest.Hint(name, lab.BuildsOn)}");
        }

        _ = ModelsOf(lab);
        if (WithReference.FirstOrDefault(name => !HasReference(name)) is not { } missing) return;
        string instead = lab.Models.Contains(missing) ? $"; use --with-model {missing} instead" : "";
        throw new InputException($"there is no reference solution of {missing} in this repository; only instructors have it{instead}");
    }

    /// <summary>Reads the files of the graded lab.</summary>
    /// <exception cref="InputException">There are no files.</exception>
    public SubmissionSources Read(Lab lab)
    {
        CheckReferences(lab);
        return new SubmissionLocator(Catalog, lab).Read(Folder);
    }

    /// <summary>Reads the files of a lab that the graded one builds on.</summary>
    /// <returns>The files, and whether they are the student's.</returns>
    /// <exception cref="InputException">There are no files.</exception>
    public (SubmissionSources Sources, bool IsSubmitted) ReadBelow(Lab lab, Lab above)
    {
        if (WithReference.Contains(lab.Name)) return (SubmissionLocator.ReadSolution(Catalog, lab), false);

        try
        {
            return (new SubmissionLocator(Catalog, lab) { NeedsLabFolder = true }.Read(Folder), true);
        }
        catch (InputException error)
        {
            string hint = HasReference(lab.Name)
                ? $"--with-reference {lab.Name} uses the reference solution instead"
                : $"submit your {lab.Name} with it";
            if (above.Models.Contains(lab.Name)) hint += $"; --with-model {lab.Name} runs the scenarios without it";
            throw new InputException($"{above.Name} builds on {lab.Name}: {error.Message}; {hint}");
        }
    }

    private bool HasReference(string lab) => Directory.Exists(Path.Combine(Catalog.SolutionsFolder, lab));
}
