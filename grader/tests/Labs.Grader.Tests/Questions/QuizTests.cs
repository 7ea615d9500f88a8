using System.Net;
using System.Text.RegularExpressions;

namespace Labs.Grader.Tests;

/// <summary>Tests <c>labs quiz</c> on a small class, with the lab that <c>labs new</c> writes.</summary>
[Category("Thorough")]
public sealed class QuizTests : IDisposable
{
    private readonly ScratchFolder _folder = new();
    private LabsProcess.Outcome _first = null!;

    [OneTimeSetUp]
    public void WriteSheets()
    {
        string source = File.ReadAllText(Path.Combine(LabsProcess.Root, "solutions-private", "keeper", "src", "KeeperServer.cs"))
            + "public sealed record Saved(string Value);\n";
        Add("ana", source.Replace("new Saved(value));", "new Saved(value)); // <script>", StringComparison.Ordinal));
        Add("cy", "class <b> {");
        Add("stranger", source);
        _folder.Write("secret", "0123456789abcdef0123");
        _folder.Write("roster.csv", "login,name,group\nana,Ana <i>,red\nbo,Bo,red\ncy,Cy,\ndee,Dee,\n");
        _first = Quiz("out");
    }

    [Test]
    public void Only_students_for_whom_a_submission_counts_get_a_sheet()
    {
        Assert.That((_first.Status, _first.Error), Is.EqualTo((1, "")));
        Assert.That(_first.Output, Does.Contain("stranger is not on the roster").And.Contain("Wrote 3 sheets (1 without questions)."));
        Assert.That(
            Directory.GetFiles(Path.Combine(_folder.Path, "out", "sheets")).Select(Path.GetFileName),
            Is.EquivalentTo(["ana.html", "bo.html", "cy.html"]));
        Assert.That(_folder.Read("out/sheets/cy.html"), Does.Contain("There are no questions: the submission does not compile"));
        Assert.That(_folder.Read("out/print.html").Split("<article>"), Has.Length.EqualTo(4));
    }

    [Test]
    public void The_members_of_a_group_get_different_questions() =>
        Assert.That(_folder.Read("out/keys/ana/1.plan"), Is.Not.EqualTo(_folder.Read("out/keys/bo/1.plan")));

    [Test]
    public void A_sheet_has_no_key_and_no_seed_and_texts_stay_texts()
    {
        string seed = _folder.Read("out/keys/ana/1.plan").Split("seed: 0x")[1][..16];

        Assert.That(_folder.Read("out/sheets/ana.html"), Does.Contain("With what state does server 0 restart").And.Contain("Ana &lt;i&gt;"));
        Assert.That(_folder.Read("out/print.html"), Does.Not.Contain("Answer").And.Not.Contain(seed).And.Not.Contain(".plan"));
        Assert.That(_folder.Read("out/keys/ana/key.html"), Does.Contain("// &lt;script&gt;").And.Not.Contain("<script"));
    }

    [Test]
    public void The_command_in_a_key_replays_the_answer()
    {
        string key = _folder.Read("out/keys/ana/key.html");
        string command = Find(key, "class=\"replay\">\\S+ (?<it>[^<]*)<");
        string answer = Find(key, $"<li><b>{Find(key, "Answer: (?<it>.)")}</b>  Value=(?<it>[^<]*)<");

        var replay = LabsProcess.RunIn(_folder.Path, command.Split(' '));

        string beforeCrash = replay.Output[..replay.Output.LastIndexOf(" crash", StringComparison.Ordinal)];
        Assert.That(beforeCrash.Split("  save  ")[^1].TrimStart(), Does.StartWith($"Saved {{ Value = {answer} }}"));
    }

    [Test]
    public void The_same_secret_gives_the_same_sheet_and_only_missing_ones_are_made_again()
    {
        string sheet = _folder.Read("out/sheets/bo.html");
        File.Delete(Path.Combine(_folder.Path, "out", "sheets", "bo.html"));

        Assert.That(Quiz("out").Error, Does.Contain("already contains sheets; add --resume"));
        Assert.That(Quiz("out", "--resume").Output, Does.Contain("Wrote 1 sheet, and kept 2."));
        Assert.That(_folder.Read("out/sheets/bo.html"), Is.EqualTo(sheet));
    }

    [Test]
    public void Only_unedited_files_of_the_quiz_are_deleted()
    {
        using var folder = new ScratchFolder();
        foreach (string name in (string[])["ana", "bo", "cy"]) folder.Write($"class/{name}/keeper/src/KeeperServer.cs", "class A {");
        folder.Write("secret", "0123456789abcdef0123");
        string[] command = ["quiz", "keeper", "class", "--out", "out", "--seed-secret", "secret", "--jobs", "1", "--resume"];
        LabsProcess.RunIn(folder.Path, command);
        string[] staying = ["sheets/cover.html", "keys/ana/marks.txt", "keys/bo/key.html"];
        string[] inTheWay = ["sheets/ana.html", "keys/ana/key.html", "print.html"];
        foreach (string path in staying.Concat(inTheWay)) File.AppendAllText($"{folder.Path}/out/{path}", "4 of 5");
        folder.Write("class/ana/keeper/src/KeeperServer.cs", "class B {");
        foreach (string name in (string[])["bo", "cy"]) Folders.Delete($"{folder.Path}/class/{name}");

        string output = LabsProcess.RunIn(folder.Path, command).Output;

        string[] kept = [.. staying, .. inTheWay.Select(path => path.Replace(".", "-kept-1.", StringComparison.Ordinal))];
        Assert.That(kept.Select(path => folder.Read($"out/{path}")), Has.All.EndWith("4 of 5"));
        var visible = Authoring.FileSetWriter.FilesIn($"{folder.Path}/out").Where(path => !path.StartsWith('.'));
        Assert.That(visible, Is.EquivalentTo([.. kept, .. inTheWay]));
        Assert.That(inTheWay.Select(path => folder.Read($"out/{path}")), Has.None.Contains("4 of 5"));
        Assert.That(output, Does.Contain("key-kept-1.html").And.Contain(": keys/ana/marks.txt; keys/bo; sheets/cover.html."));
    }

    [Test]
    public void A_folder_with_other_files_is_refused()
    {
        Directory.CreateDirectory(Path.Combine(_folder.Path, "mine", "keys"));

        Assert.That(Quiz("mine", "--resume").Error, Is.EqualTo("labs: mine contains other files; name an empty folder for the sheets\n"));
    }

    public void Dispose() => _folder.Dispose();

    private static string Find(string page, string pattern) =>
        WebUtility.HtmlDecode(Regex.Match(page, pattern, RegexOptions.None, TimeSpan.FromMinutes(1)).Groups["it"].Value);

    private void Add(string name, string source)
    {
        Directory.CreateDirectory(Path.Combine(_folder.Path, "class", name, "keeper", "src"));
        _folder.Write($"class/{name}/keeper/src/KeeperServer.cs", source);
    }

    private LabsProcess.Outcome Quiz(string folder, params string[] options) => LabsProcess.RunIn(
        _folder.Path,
        ["quiz", "keeper", "class", "--out", folder, "--seed-secret", "secret", "--roster", "roster.csv", "--jobs", "1", .. options]);
}
