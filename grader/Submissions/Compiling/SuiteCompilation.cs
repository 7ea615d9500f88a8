using Labs.Checking;
using Labs.Framework;
using Labs.Simulation;
using Labs.Testing;
using Microsoft.CodeAnalysis;
using NUnit.Framework;
using NUnit.Framework.Legacy;

namespace Labs.Grader.Submissions;

/// <summary>What the compiler needs to read scenarios without their project: the libraries and usings that a build gives them.</summary>
internal static class SuiteCompilation
{
    private static readonly Type[] TypeOfEachReference =
        [typeof(INode), typeof(World), typeof(Operation), typeof(Scenario), typeof(NUnitAttribute), typeof(ClassicAssert)];

    /// <summary>The using directives that <c>labs/Suites.props</c> adds to a suite.</summary>
    public static SourceFile Usings { get; } = SourceFile.OfText(
        "implicit usings of tests",
        "global using Labs.Checking; global using Labs.Framework; global using Labs.Simulation; global using Labs.Testing;");

    /// <summary>The paths of the framework's assemblies, and of NUnit's.</summary>
    public static string[] Framework => [.. TypeOfEachReference.Select(type => type.Assembly.Location)];

    /// <summary>Parses the C# files in a lab's folder <c>tests</c>. Files that its project takes from other labs are missing.</summary>
    public static Compilation Parse(BuiltSuite suite)
    {
        var files = suite.Sources.Where(file => file.Path.Split('/')[0] == "tests" && Path.GetExtension(file.Path) == ".cs");
        string name = Path.GetFileNameWithoutExtension(suite.Files.Assembly);
        return RoslynCompiler.Parse(name, [Usings, .. files], [.. Framework, .. suite.Files.Contracts], libraries: null);
    }
}
