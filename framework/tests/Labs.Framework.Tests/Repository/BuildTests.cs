using System.Diagnostics;
using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace Labs.Repository.Tests;

/// <summary>Checks the custom targets of the build.</summary>
[TestFixture]
internal sealed class BuildTests
{
    // These files are imported by a solution, and all others by a project.
    private static readonly string[] OfSolutions = ["Directory.Solution.targets", "labs/BegunLabs.targets"];

    private static IEnumerable<(string File, XElement Target)> Targets =>
        from file in WorkingTree.Files
        where Path.GetExtension(file.Path) is ".props" or ".targets" or ".csproj"
        from target in XDocument.Parse(file.Text).Descendants("Target")
        select (file.Path, target);

    [Test]
    public void The_page_of_the_build_names_each_target()
    {
        string page = File.ReadAllText(WorkingTree.FullPath("framework/BUILD.md"));
        var names = Targets.Select(one => $"`{one.Target.Attribute("Name")?.Value}`").ToList();

        Assert.That(names, Is.Not.Empty);
        Assert.That(names.Where(name => !page.Contains(name, StringComparison.Ordinal)), Is.Empty);
    }

    // MSBuild pastes both before it parses the expression, so an apostrophe in them would end the quoted text.
    [TestCase(@"[(,] ?'[^'""]*%\((\w+\.)?Identity\)", TestName = "No_function_gets_the_text_of_an_item_in_quotes")]
    [TestCase(@"->'[^']*\$\(", TestName = "No_transform_contains_a_property")]
    public void No_build_file_has(string pattern)
    {
        var files = WorkingTree.Files.Where(file => Path.GetExtension(file.Path) is ".props" or ".targets" or ".csproj").ToList();

        Assert.That(files, Is.Not.Empty);
        Assert.That(files.Where(file => Regex.IsMatch(file.Text, pattern)).Select(file => file.Path), Is.Empty);
    }

    [Test]
    [Category("Thorough")]
    public void The_SDK_still_runs_each_private_target_that_the_build_hooks_into()
    {
        var hooks = (
            from one in Targets
            from attribute in one.Target.Attributes()
            where attribute.Name.LocalName is "BeforeTargets" or "AfterTargets"
            from hooked in attribute.Value.Split(';')
            where hooked.StartsWith('_')
            select new Hook(one.Target.Attribute("Name")!.Value, hooked, OfSolutions.Contains(one.File))).ToList();

        var run = HooksThatRun([.. hooks, new Hook("Lost", "_NoSuchTarget", IsOfSolution: false)]);

        Assert.That(run, Is.Not.Empty.And.EquivalentTo(hooks.Select(hook => hook.Name)));
    }

    [TestCase("CS%20425", "Directory.Solution.targets", "Empty.slnx", "%20")]
    [TestCase("labs%282%29", "labs/BegunLabs.targets", "Empty.slnx", "%28")]
    [TestCase("caf%c3%a9/it's", "Directory.Solution.targets", "Empty.csproj", "%c3")]
    [TestCase("100%/50% of 5%2", "Directory.Solution.targets", "Empty.csproj", null)]
    [Category("Thorough")]
    public void Tests_are_refused_below_a_folder_with_a_code_in_its_name(string name, string ofSolution, string tested, string? code)
    {
        var scratch = Directory.CreateTempSubdirectory("labs-path-");
        try
        {
            string root = scratch.CreateSubdirectory($"{name}/labs").Parent!.FullName;
            foreach (string file in (string[])["global.json", "Directory.Build.props", "labs/CheckPath.targets"])
                File.Copy(WorkingTree.FullPath(file), Path.Combine(root, file));
            string import = $"""<Project><Import Project="{WorkingTree.FullPath(ofSolution)}" /></Project>""";
            File.WriteAllText(Path.Combine(root, "Directory.Solution.targets"), import);
            File.WriteAllText(Path.Combine(root, "Empty.slnx"), "<Solution />");
            File.WriteAllText(Path.Combine(root, "Empty.csproj"), """<Project Sdk="Microsoft.NET.Sdk" />""");

            var (status, output) = Dotnet(root, $"test {tested} --no-build");

            Assert.That(status, Is.EqualTo(code is null ? 0 : 1), output);
            Assert.That(output, code is null ? Does.Not.Contain("Rename") : Does.Contain($"Rename the folder that has {code} in"));
        }
        finally
        {
            scratch.Delete(recursive: true);
        }
    }

    private static (int Status, string Output) Dotnet(string folder, string arguments)
    {
        var start = new ProcessStartInfo("dotnet", $"{arguments} -m:1 -nodeReuse:false -p:UseSharedCompilation=false")
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
            UseShellExecute = false,
        };
        using var process = Process.Start(start)!;
        string output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return (process.ExitCode, output);
    }

    /// <summary>Builds an empty solution with targets that hook into the same places, and leave a file if they run.</summary>
    private static List<string> HooksThatRun(List<Hook> hooks)
    {
        var folder = Directory.CreateTempSubdirectory("labs-hooks-");
        try
        {
            void Write(string name, string text) => File.WriteAllText(Path.Combine(folder.FullName, name), text);
            string Probes(bool ofSolution) =>
                string.Concat(hooks.Where(hook => hook.IsOfSolution == ofSolution).Select(hook => hook.Probe));
            const string Framework = "<PropertyGroup><TargetFramework>net10.0</TargetFramework></PropertyGroup>";
            Write("global.json", File.ReadAllText(WorkingTree.FullPath("global.json")));
            Write("Empty.slnx", """<Solution><Project Path="Empty.csproj" /></Solution>""");
            Write("Empty.csproj", $"""<Project Sdk="Microsoft.NET.Sdk">{Framework}{Probes(ofSolution: false)}</Project>""");
            Write("Directory.Solution.targets", $"<Project>{Probes(ofSolution: true)}</Project>");
            var (status, output) = Dotnet(folder.FullName, "build Empty.slnx");
            Assert.That(status, Is.Zero, output);
            return [.. folder.GetFiles("*.ran").Select(file => Path.GetFileNameWithoutExtension(file.Name))];
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private sealed record Hook(string Name, string Hooked, bool IsOfSolution)
    {
        public string Probe =>
            $"""<Target Name="{Name}" BeforeTargets="{Hooked}"><Touch Files="{Name}.ran" AlwaysCreate="true" /></Target>""";
    }
}
