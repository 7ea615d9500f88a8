using System.Diagnostics;
using System.Runtime.Versioning;

namespace Labs.Repository.Tests;

/// <summary>Checks that readers can paste the commands of the pages into their shells.</summary>
[TestFixture]
internal sealed class PastedCommandTests
{
    private const string Templates = "grader/Authoring/Scaffolding/Template";

    // Its blocks show the syntax of each command, with brackets around the optional parts.
    private const string Synopses = "grader/reference/commands.md";

    private static IEnumerable<RepositoryFile> Pages =>
        WorkingTree.Files.Where(file => Path.GetExtension(file.Path) == ".md" && !file.IsOfTests && file.Path != Synopses)
            .Concat(Directory.EnumerateFiles(WorkingTree.FullPath(Templates), "*.md.template", SearchOption.AllDirectories).Select(Filled));

    private static IEnumerable<RepositoryFile> StudentsPages =>
        Pages.Where(page => page.Path == "README.md" || page.IsIn("labs") || page.IsIn("grader/Authoring"));

    [Test]
    public void A_block_of_commands_holds_only_commands() => AssertNoLine(Pages, LinesOfBlocks, PageCommands.HasProse);

    [Test]
    public void The_commands_of_the_README_and_of_students_work_in_every_shell() =>
        AssertNoLine(StudentsPages, PageCommands.AllOf, command => !PageCommands.IsPortable(command));

    [Test]
    public void A_page_that_needs_a_POSIX_shell_says_so() => AssertNoLine(
        Pages.Where(page => !page.Text.ReplaceLineEndings(" ").Contains("POSIX shell", StringComparison.Ordinal)),
        LinesOfBlocks,
        command => !PageCommands.IsPortable(command));

    [TestCase("    dotnet test # about 6 minutes\n")]
    [TestCase("    ./lab status      last points\n")]
    [TestCase("    ./lab status shows where you left off\n")]
    [TestCase("    labs merge 1.json ... --json all.json\n")]
    [TestCase("```sh\n# First:\n./lab status\n```\n")]
    [TestCase("1. Run:\n\n   ```\n   ./lab status\n   Then read it.\n   ```\n")]
    public void Prose_in_a_block_is_found(string block) =>
        Assert.That(LinesOfBlocks(new("page.md", $"Text.\n\n{block}")).Where(PageCommands.HasProse), Has.Exactly(1).Items);

    [TestCase("git init && git add .")]
    [TestCase("./lab replay | grep leader")]
    [TestCase("./lab grade raft --scenario Search_*")]
    [TestCase("./lab grade raft --scenario 'Search_*'")]
    [TestCase("./lab grade \"$LAB\"")]
    [TestCase("LABS_TRIALS=1 dotnet test")]
    public void A_command_that_only_some_shells_understand_is_found(string command) =>
        Assert.That(PageCommands.IsPortable(command), Is.False);

    [Test]
    [Category("Thorough")]
    [Platform(Exclude = "Win")]
    [UnsupportedOSPlatform("windows")]
    public void The_shell_of_a_Mac_passes_on_each_word_of_a_pasted_command()
    {
        var commands = StudentsPages.SelectMany(PageCommands.AllOf).Distinct()
            .Where(command => PageCommands.WordsOf(command).First() is "./lab" or "dotnet").ToList();
        var expected = commands.Select(command => string.Join('\t', PageCommands.WordsOf(command).Skip(1)));

        Assert.That(commands, Has.Member("dotnet test"));
        Assert.That(PasteIntoZsh(commands), Is.EqualTo(expected));
    }

    /// <summary>Returns the arguments that the stand-ins for <c>./lab</c> and <c>dotnet</c> get, with one line for each call.</summary>
    [UnsupportedOSPlatform("windows")]
    private static string[] PasteIntoZsh(IEnumerable<string> commands)
    {
        var folder = Directory.CreateTempSubdirectory("labs-zsh-");
        try
        {
            foreach (string program in (string[])["lab", "dotnet"])
            {
                string standIn = Path.Combine(folder.FullName, program);
                File.WriteAllText(standIn, "#!/bin/sh\nIFS='\t'\nprintf '%s\\n' \"$*\" >> calls\n");
                File.SetUnixFileMode(standIn, UnixFileMode.UserRead | UnixFileMode.UserExecute);
            }

            // With its line editor and job control, zsh would take over the terminal that runs the tests.
            var start = new ProcessStartInfo("zsh", ["-f", "-i", "+o", "zle", "+o", "monitor"])
            {
                WorkingDirectory = folder.FullName,
                RedirectStandardInput = true,
                UseShellExecute = false,
                Environment = { ["PATH"] = folder.FullName, ["PS1"] = "" },
            };
            using var zsh = Process.Start(start)!;
            zsh.StandardInput.WriteLine("unsetopt prompt_cr prompt_sp");
            foreach (string command in commands) zsh.StandardInput.WriteLine(command);
            zsh.StandardInput.Close();
            zsh.WaitForExit();
            return File.ReadAllLines(Path.Combine(folder.FullName, "calls"));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static void AssertNoLine(
        IEnumerable<RepositoryFile> pages, Func<RepositoryFile, IEnumerable<string>> linesOf, Func<string, bool> isWrong)
    {
        var lines = pages.SelectMany(page => linesOf(page).Select(text => (page.Path, Text: text))).ToList();

        Assert.That(lines, Is.Not.Empty);
        Assert.That(lines.Where(line => isWrong(line.Text)), Is.Empty);
    }

    private static IEnumerable<string> LinesOfBlocks(RepositoryFile page) => PageCommands.BlocksOf(page).SelectMany(block => block);

    private static RepositoryFile Filled(string template) => new(
        Path.GetRelativePath(WorkingTree.Root, template).Replace('\\', '/'),
        File.ReadAllText(template).Replace("$name$", "auction", StringComparison.Ordinal));
}
