using System.Text;
using Labs.Grader.Authoring;
using Labs.Grader.Commands;
using Labs.Grader.Submissions;
using Spectre.Console;

namespace Labs.Grader.Tests;

/// <summary>Runs commands as on a student's laptop: in a narrow window, among the files of a Mac's tar, and behind a link.</summary>
public sealed class LaptopTests
{
    private const int Width = 60;

    [TestCase("")]
    [TestCase("--help")]
    [TestCase("grade echo --trials 0")]
    [TestCase("run echo --faults kill,cut")]
    [TestCase("status echo")]
    public void A_narrow_window_gets_the_words_of_a_pipe_and_breaks_none(string line)
    {
        string[] arguments = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        var piped = LabsProcess.Run(arguments);
        using var screen = new StringWriter();
        var context = CommandHost.Silent() with
        {
            Output = screen,
            Error = screen,
            Variable = name => name == "LABS_ROOT" ? LabsProcess.Root : null,
            WindowWidth = () => Width,
            IsErrorOnTerminal = true,
        };

        CommandLine.Run(arguments, context);

        Assert.That(WordsOnScreen(screen, Width), Is.Not.Empty.And.EqualTo(WordsOf(piped.Output + piped.Error)));
    }

    [Test]
    public void A_narrow_window_breaks_no_name_in_the_list_of_scenarios()
    {
        const int Narrow = 40;
        using var screen = new StringWriter { NewLine = "\n" };
        var console = TestConsole.On(new Window(screen, Narrow));
        var suite = new LabCatalog(LabsProcess.Root).LoadSuite("echo").Suite;

        new ListReport(console).Print(suite);

        Assert.That(WordsOnScreen(screen, Narrow), Is.SupersetOf(suite.Scenarios.Select(scenario => scenario.Name)));
    }

    [TestCase("list keeper")]
    [TestCase("status keeper")]
    [TestCase("check keeper")]
    [TestCase("rules keeper")]
    public void The_files_of_the_tar_of_macOS_change_no_output(string line)
    {
        using var clean = new KeeperCourse();
        using var littered = new KeeperCourse();
        foreach (var course in (KeeperCourse[])[clean, littered])
            course.Write("labs/keeper/README.md", File.ReadAllText(Path.Combine(LabsProcess.Root, "labs", "keeper", "README.md")));
        AddLitter(littered.Root);

        Assert.That(littered.Run(line.Split(' ')), Is.EqualTo(clean.Run(line.Split(' '))));
    }

    [Test]
    public void Litter_is_not_handed_out_and_does_not_occupy_a_folder()
    {
        using var folder = new ScratchFolder();
        folder.Write("kit/a.cs", "");
        folder.Write("kit/.gitignore", "");
        AddLitter(folder.Path);

        Assert.That(new FileTree(folder.Path).ReadFolder("kit").Select(file => file.Path), Is.EqualTo((string[])[".gitignore", "a.cs"]));
        Assert.That(FileSetWriter.FilesIn(folder.Path), Is.EquivalentTo((string[])["kit/.gitignore", "kit/a.cs"]));
    }

    [Test]
    public void Behind_a_link_a_report_has_the_usual_paths()
    {
        using var course = new KeeperCourse();
        using var outside = new ScratchFolder();
        string link = Path.Combine(outside.Path, "link");
        Links.Create(link, course.Root);
        course.Write(KeeperCourse.Server, "class Broken { int Number = \"text\"; }");

        var usual = course.Run("check", "keeper");

        Assert.That(usual.Error, Does.Contain($"\n{KeeperCourse.Server}:1:"));
        Assert.That(LabsProcess.RunWith([("LABS_ROOT", link)], course.Root, "check", "keeper"), Is.EqualTo(usual));
        Assert.That(course.Run("check", "keeper", "--submission", link).Error, Does.Contain($"\n{KeeperCourse.Server}:1:"));
    }

    private static void AddLitter(string folder)
    {
        byte[] content = [0, 5, 22, 7, 0, 2, 0, 0, .. "Mac OS X"u8, .. new byte[147]];
        foreach (string path in Directory.GetFileSystemEntries(folder, "*", SearchOption.AllDirectories))
            File.WriteAllBytes(Path.Combine(Path.GetDirectoryName(path)!, $"._{Path.GetFileName(path)}"), content);
    }

    private static string[] WordsOf(string text) => text.Split([' ', '\n', '\r'], StringSplitOptions.RemoveEmptyEntries);

    // A terminal breaks a long line at its edge.
    private static string[] WordsOnScreen(StringWriter screen, int width) =>
        [.. screen.ToString().Split('\n', '\r').SelectMany(line => line.Chunk(width)).SelectMany(row => WordsOf(new string(row)))];

    internal sealed record Window(TextWriter Writer, int Width) : IAnsiConsoleOutput
    {
        public bool IsTerminal => true;

        public int Height => 24;

        public void SetEncoding(Encoding encoding)
        {
        }
    }
}
