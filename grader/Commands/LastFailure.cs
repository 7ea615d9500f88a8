using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Lets <c>replay</c>, <c>shrink</c> and <c>debug</c> work on the failure that the user saw last, so that nobody has to retype its
/// scenario and seed.</summary>
/// <remarks>
/// <para>Reports save the trials that they show (see <see cref="ShownTrialStore"/>). A seed reproduces a failure only on the same code, so
/// a saved trial also says which code it ran.</para>
/// <para>That code is the submission. But a lab may build on earlier labs, and the student's solution of each may be replaced: either by
/// the reference solution (<c>References</c> in a trial, <c>WithReference</c> on a command line), or by a fake called a <i>model</i>
/// (<c>Models</c>, <c>WithModel</c>).</para>
/// </remarks>
internal static class LastFailure
{
    /// <summary>Returns the trial that a report showed last.</summary>
    /// <param name="lab">The lab on the command line, to which the trial must belong; null to accept any lab.</param>
    /// <exception cref="InputException">No trial has been shown, or the last trial belongs to another lab.</exception>
    public static ShownTrial Read(LabCatalog catalog, string? lab)
    {
        lab = lab is null ? null : catalog.Require(lab);
        string fix = $"run {ShellWord.Launcher} grade {lab ?? "LAB"} first, or name a trial with --scenario and --seed";
        var last = new ShownTrialStore(catalog.Root).Last() ?? throw new InputException($"no failure was shown yet; {fix}");
        if (lab is not null && lab != last.Lab) throw new InputException($"the last failure is in {last.Lab}, not in {lab}; {fix}");
        return last;
    }

    /// <summary>Fills in the code that the last failure ran, wherever the command line doesn't choose other code.</summary>
    /// <param name="given">The command line's choices, which take precedence. Its <c>Given</c> is the value of <c>--submission</c>.</param>
    /// <param name="last">The last failure; null if the command line names a trial itself, in which case nothing is filled in.</param>
    /// <param name="print">Receives a notice if the last failure's submission or reference solutions are used.</param>
    /// <exception cref="InputException">The last failure's submission is needed, but no longer exists.</exception>
    public static SubmissionChoice WithDefaultsFrom(this SubmissionChoice given, ShownTrial? last, Action<string> print)
    {
        if (last is null) return given;
        var submission = given.Given is null ? SubmissionOf(last, given.Catalog) : null;
        if (submission is not null && !Path.Exists(submission))
        {
            throw new InputException($"the last failure was found in {PlainText.Line(submission.Shown)}, which doesn't exist anymore; "
                + "name the code to run with --submission");
        }

        // An earlier lab can't be replaced by both its reference solution and its model. If the trial used one and the command line names
        // the other, the command line wins. That is the reason for the calls of Except, here and for WithModel below.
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

    /// <summary>Checks whether a debugger, which always runs this repository's code, would run the same code as a trial did.</summary>
    /// <returns>Null if it would. Otherwise the options, such as <c>--submission PATH</c>, that selected the trial's other code.</returns>
    public static string? OptionsUnknownToDebugger(ShownTrial trial, LabCatalog catalog)
    {
        var submission = SubmissionOf(trial, catalog);
        if (submission is not null && PathsOfDebuggedCode(trial.Lab, catalog).Contains(Path.TrimEndingDirectorySeparator(submission.Full)))
            submission = null;
        return submission is null && trial.References is [] ? null : Options(submission, trial.References);
    }

    // The values of --submission that just name the code that a debugger runs anyway. In an instructor's repository (HasSolutions), that
    // code is the reference solution. Otherwise it is the student's own code.
    private static string[] PathsOfDebuggedCode(string lab, LabCatalog catalog)
    {
        string labs = catalog.HasSolutions ? catalog.SolutionsFolder : catalog.LabsFolder;
        string[] paths = [labs, Path.Combine(labs, lab), Path.Combine(labs, lab, "src")];
        return catalog.HasSolutions ? paths : [catalog.Root, .. paths];
    }

    // Returns null if the trial ran without --submission. A saved path may be relative to the repository's root. The UserPath has two
    // forms: Shown, relative to the working directory for messages, and the absolute Full.
    private static UserPath? SubmissionOf(ShownTrial trial, LabCatalog catalog) =>
        trial.Submission is { } path ? new UserPath(SourcePaths.FromHere(catalog, path), Path.GetFullPath(path, catalog.Root)) : null;

    private static string Options(UserPath? submission, IEnumerable<string> references)
    {
        var options = references.Select(lab => $"--with-reference {ShellWord.Quote(lab)}");
        if (submission is not null) options = options.Prepend($"--submission {ShellWord.Quote(submission.Shown)}");
        return PlainText.Line(string.Join(' ', options));
    }
}
