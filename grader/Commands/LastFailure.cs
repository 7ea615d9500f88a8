using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>The trial that <c>replay</c>, <c>shrink</c> and <c>debug</c> take if their command line names none.</summary>
internal static class LastFailure
{
    /// <summary>Returns the trial that was shown last.</summary>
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

    /// <summary>Completes a command line with the submission and the lower labs on which a trial ran, and says so.</summary>
    /// <param name="given">The code that the command line names.</param>
    /// <param name="last">The trial; null if the command line names its own.</param>
    /// <exception cref="InputException">The trial's submission is gone.</exception>
    public static SubmissionChoice OnCodeOf(this SubmissionChoice given, ShownTrial? last, Action<string> print)
    {
        if (last is null) return given;
        var submission = given.Given is null ? SubmissionOf(last, given.Catalog) : null;
        if (submission is not null && !Path.Exists(submission))
        {
            throw new InputException($"the last failure was found in {PlainText.Line(submission.Shown)}, which doesn't exist anymore; "
                + "name the code to run with --submission");
        }

        string[] references = [.. last.References.Except(given.WithReference).Except(given.WithModel ?? [])];
        if (submission is not null || references.Length > 0)
            print($"Using the code of the last failure: {Options(submission, references)}");
        return given with
        {
            Given = given.Given ?? submission,
            WithReference = [.. given.WithReference, .. references],
            WithModel = given.WithModel ?? [.. last.Models.Except(given.WithReference)],
        };
    }

    /// <summary>Returns the options that chose a trial's code; null if a debugger runs the same code.</summary>
    public static string? OptionsUnknownToDebugger(ShownTrial trial, LabCatalog catalog)
    {
        var submission = SubmissionOf(trial, catalog);
        if (submission is not null && PathsOfDebuggedCode(trial.Lab, catalog).Contains(Path.TrimEndingDirectorySeparator(submission.Full)))
            submission = null;
        return submission is null && trial.References is [] ? null : Options(submission, trial.References);
    }

    private static string[] PathsOfDebuggedCode(string lab, LabCatalog catalog)
    {
        string labs = catalog.IsInstructors ? catalog.SolutionsFolder : catalog.LabsFolder;
        string[] paths = [labs, Path.Combine(labs, lab), Path.Combine(labs, lab, "src")];
        return catalog.IsInstructors ? paths : [catalog.Root, .. paths];
    }

    private static UserPath? SubmissionOf(ShownTrial trial, LabCatalog catalog) =>
        trial.Submission is { } path ? new UserPath(SourcePaths.FromHere(catalog, path), Path.GetFullPath(path, catalog.Root)) : null;

    private static string Options(UserPath? submission, IEnumerable<string> references)
    {
        var options = references.Select(lab => $"--with-reference {ShellWord.Quote(lab)}");
        if (submission is not null) options = options.Prepend($"--submission {ShellWord.Quote(submission.Shown)}");
        return PlainText.Line(string.Join(' ', options));
    }
}
