using System.CommandLine;
using Labs.Grader.Authoring;
using Labs.Grader.Classes;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Implements <c>labs copies LAB DIR --out DIR</c>, a plagiarism check that writes HTML pages about the most similar pairs of
/// submissions.</summary>
/// <remarks>
/// <para>Each submission is reduced to <see cref="Fingerprints"/>: hashes of short runs of tokens, which survive renaming and reformatting.
/// Code from the <i>skeleton</i>, the starter code that every student gets, is left out. Submissions are compared with each other, with any
/// outside work from <c>--against</c>, and with the course's own solutions.</para>
/// <para>DIR is the folder or archive with the whole class's work, usually downloaded from a learning platform such as Canvas. It is
/// imported by the same code as for <c>labs batch</c>, which grades a class. That code expects a <see cref="ResultsFolder"/>, so the output
/// folder is treated as one, although it holds no grades.</para>
/// </remarks>
internal sealed class CopiesCommand(CommandContext context)
    : LabsCommand(context, "copies", "Finds similar submissions, even if their names, comments and layout differ.")
{
    // A pair gets a page of its own only if it is among the PagesMax most similar, and shares at least PercentMin percent of its code.
    private const int PagesMax = 50;
    private const int PercentMin = 20;

    private readonly Argument<string> _download = new("DIR") { Description = "The submissions of the class, as for 'labs batch'" };
    private readonly Option<string> _out = new("--out") { HelpName = "DIR", Description = "The folder for the pages", Required = true };
    private readonly ClassOptions _classOptions = new();
    private readonly Option<string[]> _against = Inputs.Values(
        "--against", "DIR", "Also compare with these submissions, such as last year's; can be repeated");

    private readonly Option<string?> _sources = Inputs.Value(
        "--sources", "DIR", "Also write the lab's files of each submission to this folder, for other tools such as JPlag");

    protected override Symbol[] Symbols => [LabArgument, _download, _out, _against, _sources, .. _classOptions.All];

    protected override int Run(ParseResult parsed)
    {
        string labName = parsed.GetRequiredValue(LabArgument);
        Catalog.Require(labName);
        var lab = Catalog.LabOf(labName);
        var results = new ResultsFolder(Context.PathOf(parsed.GetRequiredValue(_out)));
        // A batch keeps its own pages and copies of submissions in its folder, and this command could overwrite them.
        if (results.HasBatch)
            throw new InputException($"{results.Folder} contains the results of 'labs batch'; choose another folder with --out");
        var skeleton = SubmissionLocator.ReadSkeleton(Catalog, lab);
        var skeletonHashes = Fingerprints.HashAllPieces(skeleton);
        // The settings say how to import the class: its roster (the list of students), its platform, and so on. The import would require
        // each submission to contain the earlier labs that this lab builds on. Only this lab's files are compared, so withReference waives
        // that requirement.
        var settings = _classOptions.Read(parsed, Context, gradeFile: null, new LabNames(labName, Catalog.Labs()))
            .WithLab(Catalog, lab, withReference: lab.BuildsOn);
        ComparedSubmission[] submissions =
        [
            .. Read(lab, Context.PathOf(parsed.GetRequiredValue(_download)), results, settings, skeletonHashes),
            // Students may have copied from outside work, but that work is not itself under suspicion. This class's roster and platform
            // don't apply to it. Name appears on the pages, and Folder is the subfolder for --sources. The prefix separates both from the
            // class's names.
            .. from folder in (parsed.GetValue(_against) ?? []).Select(given => Context.PathOf(given))
               let prefix = Path.GetFileName(Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder)))
               from other in Read(lab, folder, results, settings with { Roster = Roster.None, Platform = null }, skeletonHashes)
               select other with { Name = $"{prefix}/{other.Name}", Folder = $"{prefix}-{other.Folder}", IsFromOutsideClass = true },
        ];
        var solutions = ReadSolutions(lab, skeletonHashes);
        var pairs = SimilarPair.RankPairs(submissions, solutions);
        // The most similar pairs come first, so the first pageCount pairs are those that get a page.
        int pageCount = Math.Min(PagesMax, pairs.Count(pair => pair.Percent >= PercentMin));
        OutputFile.CreateFolder(results.Folder);
        for (int i = 0; i < pageCount; i++) results.Write(CopyPages.NameOf(i), CopyPages.Pair(pairs[i]));
        results.Write("index.html", CopyPages.List(lab.Title, pairs, pageCount));
        if (PathOf(parsed, _sources) is { } sources) Write(sources, skeleton, submissions);
        var indexPage = results.Folder.Combine("index.html");
        Context.Print($"Submissions compared: {submissions.Length:N0}. Pairs to look at: {pageCount:N0}, in {indexPage}.");
        Context.Print(solutions.Count switch
        {
            0 => "This repository has no reference solution of the lab, so submissions were not compared with it.",
            1 => "Each submission was also compared with the reference solution.",
            _ => $"Each submission was also compared with the reference solution and {Quantity.Count(solutions.Count - 1, "variant")}.",
        });
        return ExitStatus.Passed;
    }

    // Imports and fingerprints the submissions in a folder or archive. A submission that can't be read is reported and skipped.
    private IEnumerable<ComparedSubmission> Read(
        Lab lab, UserPath folder, ResultsFolder results, ImportSettings settings, IReadOnlySet<ulong> skeletonHashes)
    {
        var (_, listing, authorship) = ClassImport.Read(folder, results.Layout, settings);
        // Some submissions can't be read in place, such as those inside an archive. Their paths point to copies in the output folder, which
        // exist only after this call.
        listing.Unpacker.WriteCopies();
        foreach (var submission in listing.Submissions)
        {
            // A student may have handed in several versions, and Candidates lists them, the latest first. Take the first that is readable
            // (has no Refusal) and differs from the skeleton.
            var version = submission.Candidates
                .FirstOrDefault(candidate => candidate is { Refusal: null, IsUnchanged: false }, submission.DefaultVersion);
            IReadOnlyList<SourceFile> files;
            try
            {
                if (version.Refusal is { } refusal) throw new InputException(refusal);
                // This reads only this lab's files, so no earlier lab needs a replacement.
                files = new SubmissionChoice(Catalog, version.Path, WithReference: []).Read(lab).Files;
            }
            catch (InputException error)
            {
                Context.Error.WriteLine($"labs: {submission.Name} is left out: {PlainText.Line(error.Message)}");
                continue;
            }

            var authors = authorship.StudentsOf(submission);
            string names = authors.Count == 0 ? "" : $" ({string.Join("; ", authors.Select(author => author.Name))})";
            // The roster's group is the student's team. Submissions of the same group are not compared, because a team may share code.
            // The Monday and Tuesday sections of a course may each have a 'Team 1', so an ambiguous name is qualified with its section.
            string? group = authors.Where(author => author.Group.Length > 0)
                .Select(author => authorship.Roster.TeamsCalled(author.Group).Count > 1 ? $"{author.Section}/{author.Group}" : author.Group)
                .FirstOrDefault();
            // A submission without a team gets a group of its own.
            yield return new ComparedSubmission(
                submission.Name + names, Group: group ?? $"{folder}/{submission.Name}", files, new Fingerprints(files, skeletonHashes))
            {
                Folder = submission.Name,
            };
        }
    }

    // Reads the reference solution and its variants, the other correct solutions with which the lab's author checks the tests. Students
    // could copy these, because anyone who can read the repository of Labs has them.
    private List<ComparedSubmission> ReadSolutions(Lab lab, IReadOnlySet<ulong> skeletonHashes)
    {
        List<ComparedSubmission> solutions = [];
        if (!Directory.Exists(Path.Combine(Catalog.SolutionsFolder, lab.Name))) return solutions;
        try
        {
            var bank = MutantBank.Open(Catalog, lab);
            Add("the reference solution", bank.Reference);
            foreach (var variant in bank.CorrectVariants()) Add($"the variant {variant.Name}", variant.Files);
        }
        catch (InputException error)
        {
            Context.Error.WriteLine($"labs: some solutions are left out: {PlainText.Line(error.Message)}");
        }

        return solutions;

        void Add(string name, IReadOnlyList<SourceFile> files) =>
            solutions.Add(new(name, Group: name, files, new Fingerprints(files, skeletonHashes)));
    }

    private static void Write(UserPath folder, IReadOnlyList<SourceFile> skeleton, ComparedSubmission[] submissions)
    {
        foreach (var submission in submissions) OutputFile.WriteAll(folder.Combine("submissions", submission.Folder), submission.Files);
        OutputFile.WriteAll(folder.Combine("skeleton"), skeleton);
    }
}
