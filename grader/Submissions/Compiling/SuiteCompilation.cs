using Labs.Checking;
using Labs.Framework;
using Labs.Simulation;
using Labs.Testing;
using Microsoft.CodeAnalysis;
using NUnit.Framework;
using NUnit.Framework.Legacy;

namespace Labs.Grader.Submissions;

/// <summary>Supplies the references and global usings that a lab's test project gets from its build, so that the grader can compile or
/// analyze scenarios without MSBuild.</summary>
internal static class SuiteCompilation
{
    // One arbitrary type from each assembly that tests may use. The type serves only to locate the grader's copy of that assembly.
    private static readonly Type[] TypeOfEachReference =
        [typeof(INode), typeof(World), typeof(Operation), typeof(Scenario), typeof(NUnitAttribute), typeof(ClassicAssert)];

    /// <summary>The global usings that <c>labs/Suites.props</c> adds to a test project. Keep the two lists in sync.</summary>
    public static SourceFile Usings { get; } = SourceFile.OfText(
        "implicit usings of tests",
        "global using Labs.Checking; global using Labs.Framework; global using Labs.Simulation; global using Labs.Testing;");

    /// <summary>The paths of the framework's assemblies, and of NUnit's.</summary>
    public static string[] Framework => [.. TypeOfEachReference.Select(type => type.Assembly.Location)];

    /// <summary>Parses the C# files in a lab's <c>tests</c> folder, for analysis.</summary>
    /// <remarks>Files that the project links from other labs are not included, so the compilation may have errors.</remarks>
    public static Compilation Parse(BuiltSuite suite)
    {
        var files = suite.Sources.Where(file => file.Path.Split('/')[0] == "tests" && Path.GetExtension(file.Path) == ".cs");
        string name = Path.GetFileNameWithoutExtension(suite.Files.Assembly);
        return RoslynCompiler.Parse(name, [Usings, .. files], [.. Framework, .. suite.Files.Contracts], libraries: null);
    }
}
