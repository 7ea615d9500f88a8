using Labs.Grader.Submissions;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Turns the instructor's sources of the labs into the students' version, and checks that version for leaks.</summary>
/// <remarks>
/// <para>It removes the hidden scenarios (the tests in <c>labs/LAB/tests/Hidden</c>), the text about those parts of a lab that the course
/// has dropped, and optionally the hints. Only copies are edited, so the course's own pages still merge with a newer release of
/// Labs.</para>
/// <para>The checks must run last, so that they see exactly what is left. Paths are relative to the course's root, as in
/// <c>labs/LAB/README.md</c>.</para>
/// </remarks>
/// <param name="suites">The test suite of each lab that is handed out, by the lab's name.</param>
/// <param name="hasHints">Whether the pages keep their hints.</param>
/// <param name="warnings">Receives doubtful findings for the instructor to review.</param>
internal sealed class StudentsCut(IReadOnlyDictionary<string, SuiteCopy> suites, bool hasHints, ISet<string> warnings)
{
    /// <summary>Returns the files for students.</summary>
    /// <exception cref="InputException">A file that is left gives away a hidden file, or doesn't belong in a handout.</exception>
    public IReadOnlyList<SourceFile> Apply(IReadOnlyList<SourceFile> sources)
    {
        var pageEditors = suites.ToDictionary(suite => suite.Key, suite => new LabPages(suite.Value.Built, hasHints));
        // Cut removes the hints and the dropped parts from the Markdown pages, and then the links that would lead nowhere.
        var cut = HandoutPages.Cut([.. sources.Where(IsGiven).Select(StudentsVersionOf)], pageEditors);
        var files = StrayFiles.WithoutCutPictures(cut, uncut: sources);

        // This throws for a complete copy of a withheld test, and warns about a partial copy.
        warnings.UnionWith(HiddenCopyCheck.Check(files, [.. sources.Where(IsWithheld)]));
        // This throws if a saved trial still names the folder of a student's submission.
        foreach (var file in files) StrayFiles.RefuseSubmissionPath(file);
        // Warn about unusual files, such as private notes, and about rules that the suite checks but no page states.
        warnings.UnionWith(StrayFiles.Warnings(files));
        warnings.UnionWith(suites.Values.SelectMany(suite => suite.Tables.FindUnstatedRules()));
        return files;
    }

    // Students get every file outside a hidden folder. From a hidden folder that the course has released, they get only the suite's
    // sources, and not, for example, the instructor's notes.
    private bool IsGiven(SourceFile file) => !LabSourceFiles.IsHidden(file) || (!IsWithheld(file) && SuiteInputs.IsSource(file.Path));

    // A file in a hidden folder is withheld unless the course has released that lab's hidden scenarios (HasHidden). If the lab isn't handed
    // out, SuiteOf is null, and the file is withheld.
    private bool IsWithheld(SourceFile file) => LabSourceFiles.IsHidden(file) && SuiteOf(file)?.HasHidden != true;

    private SuiteCopy? SuiteOf(SourceFile file) => suites.GetValueOrDefault(file.Path.Split('/')[1]);

    // Rewrites two kinds of files directly in a lab's folder: lab.json loses its hidden and dropped scenarios, and a page gets its tables
    // of rules regenerated from the suite.
    private SourceFile StudentsVersionOf(SourceFile file)
    {
        if (file.Path.Split('/') is not [_, var lab, var name] || SuiteOf(file) is not { } suite) return file;
        if (name == Lab.FileName) return StudentsLabFile.Create(file, suite.Built.Suite, suite.Withheld);
        // Regenerate returns the same file if its tables are up to date.
        var current = Path.GetExtension(name) == ".md" ? suite.Tables.Regenerate(file) : file;
        if (current != file)
            warnings.Add($"{file.Path} differs from the suite's rules. Students get the current rules; to update your own page, run 'labs rules {lab} --write'.");
        return current;
    }
}
