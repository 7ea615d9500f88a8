using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Removes from a course's sources what students don't get: hidden scenarios, the text on dropped parts, and the hints if the
/// course leaves them out.</summary>
/// <param name="suites">The suites of the handout, by the lab's name.</param>
/// <param name="warnings">Receives what the instructor should check.</param>
internal sealed class StudentsCut(IReadOnlyDictionary<string, SuiteCopy> suites, bool hasHints, ISet<string> warnings)
{
    /// <summary>Returns the files for students.</summary>
    /// <exception cref="InputException">A file that is left gives away a hidden file, or doesn't belong in a handout.</exception>
    public IReadOnlyList<SourceFile> Apply(IReadOnlyList<SourceFile> sources)
    {
        var pages = suites.ToDictionary(suite => suite.Key, suite => new LabPages(suite.Value.Built, hasHints));
        var cut = HandoutPages.Cut([.. sources.Where(IsGiven).Select(StudentsVersionOf)], pages);
        var files = StrayFiles.WithoutCutPictures(cut, uncut: sources);

        warnings.UnionWith(HiddenCopies.Refuse(files, [.. sources.Where(IsWithheld)]));
        foreach (var file in files) StrayFiles.RefuseSubmissionPath(file);
        warnings.UnionWith(StrayFiles.Warnings(files));
        warnings.UnionWith(suites.Values.SelectMany(suite => suite.Tables.Missing()));
        return files;
    }

    // Even if a course releases its hidden scenarios, students get only those files of their folder from which the suite is built.
    private bool IsGiven(SourceFile file) => !LabSourceFiles.IsHidden(file) || (!IsWithheld(file) && SuiteInputs.IsSource(file.Path));

    // The hidden folder of a lab that has no suite here is withheld, too.
    private bool IsWithheld(SourceFile file) => LabSourceFiles.IsHidden(file) && SuiteOf(file)?.HasHidden != true;

    private SuiteCopy? SuiteOf(SourceFile file) => suites.GetValueOrDefault(file.Path.Split('/')[1]);

    // Only two kinds of files, both at the top of a lab's folder, differ: its settings, and pages with outdated tables of rules.
    private SourceFile StudentsVersionOf(SourceFile file)
    {
        if (file.Path.Split('/') is not [_, var lab, var name] || SuiteOf(file) is not { } suite) return file;
        if (name == Lab.FileName) return StudentsLabFile.Of(file, suite.Built.Suite, suite.Withheld);
        var current = Path.GetExtension(name) == ".md" ? suite.Tables.Current(file) : file;
        if (current != file)
            warnings.Add($"{file.Path} differs from the suite's rules. Students get the current rules; to update your own page, run 'labs rules {lab} --write'.");
        return current;
    }
}
