using System.Reflection;
using Labs.Checking;
using Labs.Framework;
using Labs.Simulation;

namespace Labs.Repository.Tests;

/// <summary>Checks that dependencies point in one direction: students see only the framework, and lower layers don't know higher
/// ones.</summary>
[TestFixture]
internal sealed class DependencyTests
{
    [Test]
    public void Every_project_references_only_what_its_folder_allows()
    {
        Assert.That(WorkingTree.Projects.SelectMany(DependencyRules.Violations), Is.Empty);
    }

    [TestCase("framework/Labs.Framework/Labs.Framework.csproj", "../Labs.Simulation/Labs.Simulation.csproj", "")]
    [TestCase("framework/Labs.Framework/Labs.Framework.csproj", "", "MessagePack")]
    [TestCase("framework/Labs.Checking/Labs.Checking.csproj", "../Labs.Framework/Labs.Framework.csproj", "")]
    [TestCase("framework/Labs.Simulation/Labs.Simulation.csproj", "../Labs.Testing/Labs.Testing.csproj", "")]
    [TestCase("labs/any/src/Labs.Any.csproj", "../../../framework/Labs.Simulation/Labs.Simulation.csproj", "")]
    [TestCase("labs/any/src/Labs.Any.csproj", "../../../framework/Labs.Wire/Labs.Wire.csproj", "")]
    [TestCase("labs/any/src/Labs.Any.csproj", "../tests/Labs.Any.Tests.csproj", "")]
    [TestCase("labs/any/src/Labs.Any.csproj", "", "Polly")]
    [TestCase("labs/any/tests/Labs.Any.Tests.csproj", "../src/Labs.Any.csproj", "")]
    [TestCase("labs/any/tests/Labs.Any.Tests.csproj", "../../../solutions-private/any/src/Labs.Any.csproj", "")]
    [TestCase("labs/any/api/Labs.Any.Api.csproj", "../../../framework/Labs.Testing/Labs.Testing.csproj", "")]
    [TestCase("grader/Labs.Grader.csproj", "../labs/any/tests/Labs.Any.Tests.csproj", "")]
    [TestCase("grader/Labs.Grader.csproj", "../labs/*/tests/*.csproj", "")]
    [TestCase("solutions-private/any/src/Labs.Any.csproj", "../../../framework/Labs.Testing/Labs.Testing.csproj", "")]
    [TestCase("elsewhere/Labs.Any.csproj", "", "")]
    public void A_forbidden_reference_is_found(string project, string reference, string package)
    {
        Assert.That(DependencyRules.Violations(Parse(project, reference, package, "")), Has.Exactly(1).Items);
    }

    [TestCase("labs/any/tests/Labs.Any.Tests.csproj", "../src/Labs.Any.csproj")]
    [TestCase("grader/Labs.Grader.csproj", "../labs/*/tests/*.csproj")]
    public void A_reference_that_only_builds_another_project_is_allowed(string project, string reference)
    {
        Assert.That(DependencyRules.Violations(Parse(project, reference, "", "ReferenceOutputAssembly=\"false\"")), Is.Empty);
    }

    [Test]
    public void The_students_framework_references_only_the_base_library()
    {
        Assert.That(References(typeof(INode).Assembly), Is.Empty);
    }

    [Test]
    public void The_checker_references_only_the_base_library_and_its_hash_functions()
    {
        Assert.That(References(typeof(History).Assembly), Is.SubsetOf(["System.IO.Hashing"]));
    }

    [Test]
    public void The_simulation_references_only_Labs_Framework_and_Labs_Wire()
    {
        Assert.That(References(typeof(World).Assembly), Is.EquivalentTo(["Labs.Framework", "Labs.Wire"]));
    }

    [Test]
    public void Each_folder_of_the_grader_uses_only_the_folders_below_it()
    {
        var files = WorkingTree.Code.Where(file => file.IsIn("grader") && !file.IsOfTests && file.Path != "grader/Program.cs");

        Assert.That(files.SelectMany(DependencyRules.GraderViolations), Is.Empty);
    }

    [TestCase("grader/Grading/File.cs", "using Labs.Grader.Classes; namespace Labs.Grader.Grading;")]
    [TestCase("grader/Classes/Import/File.cs", "namespace Labs.Grader.Classes; Running.Prompt.Show();")]
    [TestCase("grader/File.cs", "using Labs.Grader.Grading; namespace Labs.Grader;")]
    [TestCase("grader/Grading/File.cs", "namespace Labs.Grader.Terminal.Other;")]
    [TestCase("grader/Unknown/File.cs", "namespace Labs.Grader.Unknown;")]
    public void A_forbidden_use_of_a_folder_is_found(string path, string text)
    {
        Assert.That(DependencyRules.GraderViolations(new RepositoryFile(path, text)), Has.Exactly(1).Items);
    }

    [TestCase("framework/Labs.Testing", ". Traces Rules Subjects Suites Trials Clusters Search Declarations Services Protocols Diagnosis Reports Shrinking Viewer Showing Loading MyTests Deployments NUnit")]
    [TestCase("grader/Authoring", "FileSets Packages Handouts Scaffolding Mutants Soaks Rules")]
    [TestCase("grader/Classes", "Values Rosters Import Policy Results Course Copies Batch")]
    public void Each_subfolder_uses_only_those_before_it(string parent, string order)
    {
        Assert.That(FolderLayers.Violations(WorkingTree.Code, parent, order), Is.Empty);
    }

    [TestCase("class Low { High _next; }", 1)]
    [TestCase("class Low { object Make() => new High(); }", 1)]
    [TestCase("class Low { void Go() => this.Lift(); }", 1)]
    [TestCase("class Low { Low High { get; } Low Next => High; }", 0)]
    public void A_use_of_a_later_subfolder_is_found(string low, int violations)
    {
        RepositoryFile[] files =
            [new("any/A/Low.cs", low),
                new("any/B/High.cs", "class High { } static class Lifts { public static void Lift(this Low low) { } }")];

        Assert.That(FolderLayers.Violations(files, "any", "A B"), Has.Exactly(violations).Items);
        Assert.That(FolderLayers.Violations(files, "any", "B A"), Has.Exactly(1).Items);
        Assert.That(FolderLayers.Violations(files, "any", "A"), Has.One.Contains("any/B is not in the order"));
    }

    private static Project Parse(string project, string reference, string package, string attributes) => Project.Parse(new RepositoryFile(
        project,
        "<Project><ItemGroup>"
        + (reference.Length > 0 ? $"<ProjectReference Include=\"{reference}\" {attributes} />" : "")
        + (package.Length > 0 ? $"<PackageReference Include=\"{package}\" />" : "")
        + "</ItemGroup></Project>"));

    private static IEnumerable<string> References(Assembly assembly) =>
        assembly.GetReferencedAssemblies().Select(name => name.Name!).Where(name => !name.StartsWith("System.", StringComparison.Ordinal));
}
