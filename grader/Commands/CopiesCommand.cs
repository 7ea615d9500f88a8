using System.CommandLine;
using Labs.Grader.Authoring;
using Labs.Grader.Classes;
using Labs.Grader.Files;
using Labs.Grader.Submissions;
using Labs.Grader.Terminal;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Commands;

/// <summary>Implements <c>labs copies RESULTS --out DIR</c> and <c>labs copies LAB DIR --out DIR</c>, a plagiarism check that writes HTML
/// pages about the most similar pairs of submissions.</summary>
/// <remarks>Each submission is reduced to <see cref="Fingerprints"/>: hashes of short runs of tokens, which survive renaming and
/// restyling. The code that the course has handed out is left out. Submissions are compared with each other, with any outside work from
/// <c>--against</c>, and with the course's own solutions.</remarks>
internal sealed class CopiesCommand(CommandContext context)
    : LabsCommand(context, "copies", "Finds similar submissions, even if their names, comments and style differ.")
{
    private readonly Argument<string?> _download = new("DIR")
    {
        Arity = ArgumentArity.ZeroOrOne,
        Description = "The submissions of the class, as for 'labs batch'. To compare the work that was graded, give only the results folder, in place of LAB and DIR",
    };

    private readonly Option<string> _out = new("--out")
    {
        HelpName = "DIR",
        Description = "The folder for the pages; it must be new, empty, or from an earlier run of this command",
        Required = true,
    };

    private readonly ClassOptions _classOptions = new();
    private readonly Option<string[]> _against = Inputs.Values(
        "--against", "DIR", "Also compare with these submissions or results, such as last year's; can be repeated");

    private readonly Option<string?> _sources = Inputs.Value(
        "--sources", "DIR", "Also write the lab's files of each submission to this folder, for other tools such as JPlag");

    protected override Symbol[] Symbols => [LabArgument, _download, _out, _against, _sources, .. _classOptions.All];

    protected override int Run(ParseResult parsed)
    {
        var (lab, input) = LabAndClassOf(parsed);
        var output = Context.PathOf(parsed.GetRequiredValue(_out));
        var pagesFolder = new OwnedFolder(output, _out.Name);
        var sourcesFolder = PathOf(parsed, _sources) is { } path ? new OwnedFolder(path, _sources.Name) : null;
        var skeleton = SubmissionLocator.ReadSkeleton(Catalog, lab);
        var samples = PageSamples.Of(Catalog);
        var starter = new StarterCode(skeleton, samples);
        var (pages, sources, unread, summary) = Screen.Open(Context).RunWithSpinner("Reading the submissions", showStep =>
        {
            var settings = _classOptions.Read(parsed, Context, gradeFile: null, new LabNames(lab.Name, Catalog.Labs()));
            var folders = new ClassFolders(Catalog, lab, input, OutsideFolders(parsed), output, settings);
            var compared = folders.Read(lab, starter);
            var solutions = ReadSolutions(lab, starter, compared.Unread);
            showStep($"Comparing {Quantity.Count(compared.Submissions.Count, "submission")}");
            string[] notes = [.. compared.Notes, .. NoteOnTeams(compared.Submissions), NoteOnSolutions(solutions.Count)];
            LabComparison[] labs =
            [
                new(lab.Name, new PairList(PairFinder.Pairs(compared.Submissions, solutions)), notes),
                .. lab.BuildsOn.Intersect(Catalog.Labs())
                    .Select(name => EarlierLab.Compare(folders, Catalog.LabOf(name), samples, compared.Submissions)),
            ];
            int listed = labs.Sum(one => one.Pairs.Listed.Count);
            showStep("Making the pages");
            string counts = $"Submissions compared: {compared.Submissions.Count:N0}. Pairs to look at: {listed:N0}, in {output.Combine(CopyPages.IndexName)}.";
            return (
                CopyPages.All(lab.Title, labs, compared.Unread),
                sourcesFolder is null ? [] : ExportedSources.Of(compared.Submissions, skeleton),
                compared.Unread,
                labs.SelectMany(one => one.Notes).Prepend(counts).ToList());
        });

        // Only the output is still needed. Left to itself, the collector would let a large class's memory grow while that is written.
        GC.Collect();
        pagesFolder.CheckRoomFor(pages);
        sourcesFolder?.CheckRoomFor(sources);
        pagesFolder.Replace(pages);
        sourcesFolder?.Replace(sources);
        foreach (string work in unread) Context.Error.WriteLine($"labs: not compared: {work}");
        foreach (string line in summary) Context.Print(line);
        return ExitStatus.Passed;
    }

    private static IEnumerable<string> NoteOnTeams(List<ComparedSubmission> submissions) =>
        submissions.CountBy(one => one.Group).Any(team => team.Value > 1) ? ["Teammates were not compared with each other."] : [];

    private static string NoteOnSolutions(int count) => count switch
    {
        0 => "This repository has no reference solution of the lab, so submissions were not compared with it.",
        1 => "Each submission was also compared with the reference solution.",
        _ => $"Each submission was also compared with the reference solution and {Quantity.Count(count - 1, "variant")}.",
    };

    private (Lab Lab, UserPath Class) LabAndClassOf(ParseResult parsed)
    {
        string? download = parsed.GetValue(_download);
        // Without DIR, the results folder is in the position of LAB, whose parser may have turned the path into a lab's name.
        var input = Context.PathOf(download ?? parsed.GetResult(LabArgument)!.Tokens[0].Value);
        bool isResults = ComparedClass.IsResults(input);
        if (download is null && !isResults)
            throw new InputException($"'{input}' is not a results folder; write labs copies RESULTS --out DIR, or labs copies LAB DIR --out DIR");

        var aboutStudents = _classOptions.All.Where(option => option.Name != Inputs.EncodingName);
        if (isResults && Inputs.FirstGiven(parsed, aboutStudents) is { } needless)
            throw new InputException($"{needless.Name} is for a download, but the gradebook in {input} already names the students and teams; remove it");

        string name = download is null ? ComparedClass.LabOf(input) : parsed.GetRequiredValue(LabArgument);
        Catalog.Require(name);
        return (Catalog.LabOf(name), input);
    }

    private UserPath[] OutsideFolders(ParseResult parsed) =>
        [.. (parsed.GetValue(_against) ?? []).Select(given => Context.PathOf(given)).DistinctBy(path => RealPath.Of(path))];

    // Reads the reference solution and its variants, the other correct solutions with which the lab's author checks the tests. Students
    // could copy these, because anyone who can read the repository of Labs has them.
    private List<ComparedSubmission> ReadSolutions(Lab lab, StarterCode starter, List<string> unread)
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
            unread.Add($"some of the course's solutions: {PlainText.Line(error.Message)}");
        }

        return solutions;

        void Add(string name, IReadOnlyList<SourceFile> files) =>
            solutions.Add(new(name, Group: name, [new ComparedVersion(name: "", files, starter)]));
    }
}
