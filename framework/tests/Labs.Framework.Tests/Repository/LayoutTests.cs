using System.Diagnostics;

namespace Labs.Repository.Tests;

/// <summary>Checks the layout of the repository: what a newcomer sees first, and what the solution builds.</summary>
[TestFixture]
internal sealed class LayoutTests
{
    [Test]
    [Category("Thorough")]
    public void The_top_level_has_only_known_files_and_folders()
    {
        var start = new ProcessStartInfo("git", ["-C", WorkingTree.Root, "ls-files", "-z"])
        {
            RedirectStandardOutput = true,
            UseShellExecute = false,
        };
        using var git = Process.Start(start)!;
        string[] tracked = git.StandardOutput.ReadToEnd().Split('\0', StringSplitOptions.RemoveEmptyEntries);
        git.WaitForExit();

        Assume.That(tracked, Is.Not.Empty, "Only in a clone can Git tell the project's files from a user's.");
        Assert.That(tracked.Select(path => path.Split('/')[0]).Distinct(), Is.EquivalentTo(WorkingTree.TopLevel));
    }

    [Test]
    public void Every_project_is_in_the_solution()
    {
        string solution = File.ReadAllText(WorkingTree.FullPath("Labs.sln"));

        // Only the students' solution has their own tests. Here, ExerciseTests runs the examples.
        var projects = WorkingTree.Projects.Select(project => project.Path).Where(path => !path.Split('/').Contains("my-tests"));

        Assert.That(projects.Where(path => IsMissing(solution, path)), Is.Empty);
        Assert.That(IsMissing(solution, "framework/Labs.Nowhere/Labs.Nowhere.csproj"), Is.True);
    }

    [Test]
    public void Every_lab_has_the_same_layout()
    {
        string[] layout = ["README.md", "lab.json", "api", "src", "tests"];
        var places = WorkingTree.Labs.SelectMany(lab => layout.Select(part => $"labs/{lab}/{part}"));
        var missing = places.Where(place => !Path.Exists(WorkingTree.FullPath(place)));

        Assert.That(missing, Is.Empty);
    }

    [Test]
    public void Every_handout_has_the_headings_to_which_failure_reports_refer()
    {
        string[] headings = ["## What failures mean", "### Budget"];
        string[] handouts =
        [
            .. WorkingTree.Labs.Select(lab => $"labs/{lab}/README.md"),
            "grader/Authoring/Scaffolding/Template/service/lab/README.md.template",
            "grader/Authoring/Scaffolding/Template/protocol/lab/README.md.template",
        ];
        var missing =
            from path in handouts
            from heading in headings.Except(File.ReadLines(WorkingTree.FullPath(path)))
            select $"{path}: {heading}";

        Assert.That(missing, Is.Empty);
    }

    private static bool IsMissing(string solution, string project) =>
        !IsTestMaterial(project) && !solution.Contains($"\"{project.Replace('/', '\\')}\"", StringComparison.Ordinal);

    /// <summary>Whether a project is deep inside a tests folder, where tests build it themselves.</summary>
    private static bool IsTestMaterial(string project)
    {
        var folders = project.Split('/')[..^1];
        int tests = Array.IndexOf(folders, "tests");
        return tests >= 0 && folders.Length > tests + 2;
    }
}
