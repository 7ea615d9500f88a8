using System.Text.RegularExpressions;
using Labs.Grader.Classes;
using Labs.Grader.Submissions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Labs.Grader.Tests;

/// <summary>Checks that <c>labs copies</c> tells honest work on a small lab, or on the first part of a lab, from
/// disguised copies of that work.</summary>
/// <remarks>A language model wrote the work in the folder <c>Independent</c>. Each file there has one student's edited files of the
/// skeleton, each after a line <c>// File NAME</c>.</remarks>
/// <param name="paddedMissed">How many copies with added calls may go unlisted, because the solution is tiny.</param>
/// <param name="methodsMissed">How many copied methods may go unlisted, because they are short.</param>
/// <param name="missedTokensMax">The number of tokens that each of those methods has at most.</param>
[TestFixture("broadcast", 3, 2, 100)]
[TestFixture("eventual", 0, 3, 100)]
[TestFixture("kv-raft", 2, 5, 150)]
[TestFixture("kv-server", 0, 2, 150)]
[TestFixture("map-reduce", 0, 0, 0)]
[TestFixture("paxos", 0, 0, 0)]
[TestFixture("primary-backup", 0, 0, 0)]
[TestFixture("raft", 0, 0, 0)]
public sealed class IndependentWorkTests(string lab, int paddedMissed, int methodsMissed, int missedTokensMax)
{
    private const string Beginner = "beginner";

    private static readonly Lazy<IReadOnlyList<SourceFile>> Samples = new(() => PageSamples.Of(new LabCatalog(Releases.Root)));

    private IReadOnlyList<SourceFile> _skeleton = [];
    private StarterCode _starter = null!;
    private ComparedSubmission[] _students = [];

    private ComparedSubmission[] Solutions => [.. _students.Where(student => student.Name != Beginner)];

    [OneTimeSetUp]
    public void ReadClass()
    {
        var catalog = new LabCatalog(Releases.Root);
        _skeleton = SubmissionLocator.ReadSkeleton(catalog, catalog.LabOf(lab));
        _starter = new StarterCode(_skeleton, Samples.Value);
        string folder = Path.Combine(Releases.Root, "grader", "tests", "Labs.Grader.Tests", "Classes", "Independent", lab);
        _students = [.. Directory.GetFiles(folder).Order(StringComparer.Ordinal).Select(Read)];
    }

    [Test]
    public void No_honest_pair_is_listed()
    {
        var pairs = Print(PairFinder.Pairs(_students, solutions: []));

        Assert.That(pairs, Has.Count.AtLeast(10));
        Assert.That(new PairList(pairs).Listed, Is.Empty);
    }

    [Test]
    public void Each_renamed_and_reordered_copy_is_listed_with_100_percent()
    {
        var pairs = Print(Solutions.Select(original => Compare(original, Renamed(FilesOf(original)))));

        Assert.That(pairs.Select(pair => (pair.IsWorthALook, pair.Percent)), Is.Not.Empty.And.All.EqualTo((true, 100)));
    }

    [TestCase("""_node.Log($"step # at {_node.Id}");""")]
    [TestCase("int spare# = #;")]
    [TestCase("var spare# = 0; spare#++; if (spare# > 1) Tracer.Note(spare#);")]
    public void A_copy_with_padding_beside_each_statement_is_listed_with_100_percent(string padding)
    {
        var tracer = SourceFile.OfText("Tracer.cs", "static class Tracer { public static void Note(int n) => Console.WriteLine(n); }");

        var pairs = Print(Solutions.Select(original =>
            Compare(original, Renamed(FilesOf(original).Select(file => Padded(file, padding, every: 1)).Append(tracer)))));

        Assert.That(pairs.Select(pair => (pair.IsWorthALook, pair.Percent)), Is.Not.Empty.And.All.EqualTo((true, 100)));
    }

    [Test]
    public void A_copy_with_added_calls_that_could_matter_is_listed_unless_the_solution_is_tiny()
    {
        var pairs = Print(Solutions.Select(original =>
            Compare(original, Renamed(FilesOf(original).Select(file => Padded(file, """_steps.Add("here");""", every: 4))))));

        Assert.That(pairs.Count(pair => pair.IsWorthALook), Is.AtLeast(Solutions.Length - paddedMissed));
    }

    [Test]
    public void A_substantial_method_is_found_in_the_work_of_another_student()
    {
        var pairs = Print(Solutions.Select((original, i) =>
            Compare(original, Renamed(WithMethod(Solutions[(i + 1) % Solutions.Length], LongestMethodOf(original))))));

        var missed = pairs.Where(pair => !pair.IsWorthALook).Select(pair => TokensIn(LongestMethodOf(pair.First.Submission)));
        Assert.That(missed.ToList(), Has.Count.AtMost(methodsMissed).And.All.AtMost(missedTokensMax));
    }

    [Test]
    public void A_copy_has_marked_lines_but_none_that_was_handed_out()
    {
        var handedOut = _skeleton.SelectMany(file => file.Text().Split('\n')).Select(line => line.Trim()).ToHashSet();
        foreach (var original in Solutions)
        {
            var edited = FilesOf(original).Select(file => file.WithText(file.Text().Replace("public void", "public async void"))).ToList();
            string page = CopyPages.Pair(Compare(Submission(original.Name, edited), edited));

            var marked = Regex.Matches(page, """(?<=class="same"><b>\d+</b>).*(?=</span>)""", RegexOptions.None, TimeSpan.FromMinutes(1))
                .Select(match => System.Net.WebUtility.HtmlDecode(match.Value).Replace("async void", "void").Trim()).ToList();

            // Both sides count. The shortest solution of kv-raft has only a dozen lines of its own.
            Assert.That(marked, Has.Count.AtLeast(lab == "kv-raft" ? 18 : 20));
            Assert.That(marked.Where(handedOut.Contains), Is.Empty);
        }
    }

    private static List<SimilarPair> Print(IEnumerable<SimilarPair> pairs)
    {
        List<SimilarPair> all = [.. pairs];
        foreach (var pair in all)
            TestContext.Out.WriteLine($"{pair.First.Submission.Name}, {pair.Second.Submission.Name}: {pair.Shared}, {pair.Percent} %");
        return all;
    }

    private static IReadOnlyList<SourceFile> FilesOf(ComparedSubmission student) => student.Versions[0].Files;

    private static SyntaxNode RootOf(SourceFile file) => CSharpSyntaxTree.ParseText(file.Text()).GetRoot();

    private static IEnumerable<SourceFile> Renamed(IEnumerable<SourceFile> files) => files.Select(file => Disguise.Of(file, seed: 1));

    // Adds the padding after statements. A '#' in it stands for a number that differs each time.
    private static SourceFile Padded(SourceFile file, string padding, int every)
    {
        var root = RootOf(file);
        var padded = root.DescendantNodes().OfType<StatementSyntax>().Where(one => one.Parent is BlockSyntax)
            .Where((_, i) => (i + 1) % every == 0);
        return file.WithText(padded.Select(statement => statement.Span.End).OrderDescending()
            .Aggregate(root.ToFullString(), (text, end) => text.Insert(end, padding.Replace("#", $"{end}"))));
    }

    private static int TokensIn(SyntaxNode node) => node.DescendantTokens().Count();

    private static MethodDeclarationSyntax LongestMethodOf(ComparedSubmission student) =>
        FilesOf(student).SelectMany(file => RootOf(file).DescendantNodes()).OfType<MethodDeclarationSyntax>().MaxBy(TokensIn)!;

    // Puts the method in the place of the longest one.
    private static IEnumerable<SourceFile> WithMethod(ComparedSubmission student, MethodDeclarationSyntax method) =>
        FilesOf(student).Select(file => file.WithText(file.Text().Replace($"{LongestMethodOf(student)}", $"{method}")));

    private SimilarPair Compare(ComparedSubmission original, IEnumerable<SourceFile> copy) =>
        PairFinder.Pairs([original, Submission("copy", copy)], solutions: []).Single();

    private ComparedSubmission Submission(string name, IEnumerable<SourceFile> files) =>
        new(name, Group: name, [new ComparedVersion(name: "", [.. files], _starter)]);

    private ComparedSubmission Read(string path)
    {
        var edited = File.ReadAllText(path).ReplaceLineEndings("\n").Split("// File ", StringSplitOptions.RemoveEmptyEntries)
            .Select(file => file.Split('\n', 2)).Select(file => SourceFile.OfText($"{lab}/src/{file[0]}", file[1]));
        return Submission(Path.GetFileName(path).Split('.')[0], edited.UnionBy(_skeleton, file => file.Path));
    }
}
