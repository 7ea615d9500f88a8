using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>The trial that <c>replay</c> and <c>shrink</c> take if their command line names none.</summary>
internal static class LastFailure
{
    /// <summary>Returns the trial that was shown last.</summary>
    /// <param name="catalog">The repository.</param>
    /// <param name="lab">The lab on the command line; null if there is none.</param>
    /// <exception cref="InputException">No trial was shown, or it belongs to another lab.</exception>
    public static ShownTrial In(LabCatalog catalog, string? lab)
    {
        lab = lab is null ? null : catalog.Require(lab);
        string fix = $"run {ShellWord.Launcher} grade {lab ?? "LAB"} first, or name a trial with --scenario and --seed";
        var last = new ShownTrials(catalog.Root).Last() ?? throw new InputException($"no failure was shown yet; {fix}");
        if (lab is not null && lab != last.Lab) throw new InputException($"the last failure is in {last.Lab}, not in {lab}; {fix}");
        return last;
    }

    /// <summary>Returns the submission on the models on which a trial ran, unless the command line has chosen models.</summary>
    public static SubmissionChoice OnModelsOf(this SubmissionChoice choice, ShownTrial? last) =>
        choice with { WithModel = choice.WithModel ?? last?.Models };
}
