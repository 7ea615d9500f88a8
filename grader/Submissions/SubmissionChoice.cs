using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>Says which code a command should compile: the submission that the command line names, and what stands in for the labs that the
/// graded lab builds on.</summary>
/// <remarks>A lab can build on <i>lower</i> labs, as <c>kv-raft</c> builds on <c>raft</c>. By default, the code of a lower lab comes from
/// the same submission. It can instead be the instructors' reference solution (<c>--with-reference</c>), or a <i>model</i>, which is a fake
/// that comes with the graded lab's tests (<c>--with-model</c>).</remarks>
/// <param name="Catalog">The course's labs and folders.</param>
/// <param name="Given">The folder or archive that the user has named; null for the user's own work in the course's repository.</param>
/// <param name="WithReference">The lower labs whose reference solution is used instead of the submitted code.</param>
internal sealed record SubmissionChoice(LabCatalog Catalog, UserPath? Given, IReadOnlyList<string> WithReference)
{
    /// <summary>The lower labs that the user wants models to replace; null for the course's default, and empty for no models.</summary>
    public IReadOnlyList<string>? WithModel { get; init; }

    /// <summary>Sources in memory, such as one particular upload of a student, to compile instead of those in <see cref="Folder"/>; null to
    /// read the folder.</summary>
    /// <remarks><see cref="Read"/> and <see cref="ReadBelow"/> ignore this property, so the caller must check it first.</remarks>
    public SourcesToCompile? Recorded { get; init; }

    /// <summary>The submission's folder or archive.</summary>
    public string Folder => Given?.Full ?? Catalog.DefaultSubmission;

    /// <summary>The name of the folder, or of the archive without its extension.</summary>
    public string Name => Archive.WithoutExtension(Path.GetFileName(Path.TrimEndingDirectorySeparator(Path.GetFullPath(Folder))));

    /// <summary>Lists the lower labs that models replace: those in <see cref="WithModel"/> or, if that is null, the course's default models
    /// except those in <see cref="WithReference"/>.</summary>
    /// <exception cref="InputException">The lab has no such model, or both lists name the same lab.</exception>
    public IReadOnlyList<string> ModelsOf(Lab lab) => ModelChoice.Choose(lab, WithModel, WithReference);

    /// <summary>Whether this is the user's own work: no other submission was named, and no reference solution is used. Models are
    /// allowed.</summary>
    public bool IsOwnWork => Given is null && WithReference is [];

    /// <summary>Lists the lower labs whose sources are compiled, which are those without a model.</summary>
    public IReadOnlyList<Lab> LabsBelow(Lab lab) => Catalog.LabsBelow(lab, except: ModelsOf(lab));

    /// <summary>Validates <see cref="WithReference"/> and <see cref="WithModel"/> against the graded lab.</summary>
    /// <exception cref="InputException">The graded lab does not build on a named lab, a reference solution or a model is missing, or both
    /// lists name the same lab.</exception>
    public void CheckReferences(Lab lab)
    {
        foreach (string name in WithReference.Except(lab.BuildsOn))
        {
            throw new InputException(lab.BuildsOn.Count == 0
                ? $"{lab.Name} builds on no other lab; remove --with-reference {name}"
                : $"{lab.Name} does not build on '{name}'; {DidYouMean.Hint(name, lab.BuildsOn)}");
        }

        // Called only because it throws if WithModel is invalid.
        _ = ModelsOf(lab);
        if (WithReference.FirstOrDefault(name => !HasReference(name)) is not { } missing) return;
        string instead = lab.Models.Contains(missing) ? $"; use --with-model {missing} instead" : "";
        throw new InputException($"there is no reference solution of {missing} in this repository; only instructors have it{instead}");
    }

    /// <summary>Reads the submitted files of the graded lab.</summary>
    /// <exception cref="InputException">The options are invalid, or the sources are missing, ambiguous or too large.</exception>
    public SubmissionSources Read(Lab lab)
    {
        CheckReferences(lab);
        return new SubmissionLocator(Catalog, lab).Read(Folder);
    }

    /// <summary>Reads the files of a lower lab, from its reference solution if that was chosen, and otherwise from the
    /// submission.</summary>
    /// <param name="lab">The lower lab.</param>
    /// <param name="above">The graded lab, for the error message.</param>
    /// <returns>The files, and whether they came from the submission.</returns>
    /// <exception cref="InputException">The sources are missing, ambiguous or too large.</exception>
    public (SubmissionSources Sources, bool IsSubmitted) ReadBelow(Lab lab, Lab above)
    {
        if (WithReference.Contains(lab.Name)) return (SubmissionLocator.ReadSolution(Catalog, lab), false);

        try
        {
            // Accept only a folder with the lower lab's name, such as 'raft/src'. A bare 'src' or loose files belong to the graded lab.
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
