using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Classes;

/// <summary>Checks the students' files of an earlier lab for plagiarism, because a lab that builds on these files earns its points with
/// them.</summary>
/// <remarks>A course may give out the earlier lab's reference solution, and Labs has no record of that. So the reference solution counts as
/// starter code here, and a note gives the command that compares the files with it.</remarks>
internal static class EarlierLab
{
    /// <summary>Compares the files of one lab that the class's lab builds on.</summary>
    /// <param name="samples">The samples on the course's pages.</param>
    /// <param name="submissions">The submissions whose files of the class's own lab were compared.</param>
    public static LabComparison Compare(
        ClassFolders folders, Lab earlier, IReadOnlyList<SourceFile> samples, IEnumerable<ComparedSubmission> submissions)
    {
        var catalog = folders.Catalog;
        var reference = ReadReference(catalog, earlier);
        var starter = new StarterCode(SubmissionLocator.ReadSkeleton(catalog, earlier), [.. samples, .. reference]);
        var compared = folders.Read(earlier, starter).Submissions;
        var pairs = new PairList(PairFinder.Pairs(compared, solutions: []));
        string buildsOn = $"{folders.Lab.Name} builds on {earlier.Name}";
        string lack = ComparedClass.IsResults(folders.Class) ? "were not graded on" : "have no readable";
        if (compared.Count == 0)
            return new(earlier.Name, pairs, [$"{buildsOn}, but the submissions {lack} files of their own for {earlier.Name}, so none were compared."]);

        string command = $"labs copies {earlier.Name} {ShellWord.Quote(PlainText.Line(folders.Class.Shown))} --out copies-{earlier.Name}";
        return new(earlier.Name, pairs,
        [
            $"{buildsOn}, so the files of {earlier.Name} were compared too, in a list of their own. Pairs in that list: {pairs.Listed.Count:N0}.",
            .. NameList.SentenceIfAny(
                $"These submissions are not in that comparison, because they {lack} files of their own for {earlier.Name}",
                submissions.Select(one => one.Name).Except(compared.Select(one => one.Name))),
            reference.Count > 0
                ? $"Code from the reference solution of {earlier.Name} doesn't count, because a course may give it out. If yours didn't, look for copies of it with: {command}"
                : $"This repository has no reference solution of {earlier.Name}. If your course has given one out, the students who use it are listed as pairs.",
        ]);
    }

    // Returns no files if the repository has no such solution, as in a course without a clone.
    private static IReadOnlyList<SourceFile> ReadReference(LabCatalog catalog, Lab lab)
    {
        try
        {
            return SubmissionLocator.ReadSolution(catalog, lab).Files;
        }
        catch (InputException)
        {
            return [];
        }
    }
}
