using System.Diagnostics;
using System.Reflection;
using Labs.Grader.Submissions;
using Labs.Testing;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Emit;
using Microsoft.CodeAnalysis.Text;
using Mono.Cecil;

namespace Labs.Grader.Tests;

/// <summary>Runs the real <c>dotnet test</c> on a student's code, with a copy of a built suite. MSBuild would take much longer.</summary>
/// <param name="lab">The lab.</param>
/// <param name="root">The student's repository, which has the code in <c>labs/LAB/src</c>.</param>
/// <param name="model">The lower lab that a model replaces; null for none.</param>
internal sealed class StudentsTestRun(Lab lab, string root, string? model)
{
    private const string Usings =
        "global using System; global using System.Collections.Generic; global using System.Linq; "
        + "global using System.Threading; global using System.Threading.Tasks;";

    private static readonly Lock Building = new();

    private readonly string _folder = Path.Combine(root, "labs", lab.Name, "tests", "bin");

    private string Suite => Path.Combine(_folder, $"{lab.Assembly}.Tests.dll");

    // The lab, and then the lower labs that no model replaces.
    private Lab[] Solved =>
        [lab, .. lab.BuildsOn.Where(name => name != model).Select(name => BuiltLab.All.Single(one => one.Name == name).Lab)];

    /// <summary>Runs the first trials of a scenario, and returns all that was printed.</summary>
    public string Run(string scenario, string seed, int trials)
    {
        File.WriteAllText(Path.Combine(root, "Labs.sln"), "");
        CopySuite();
        foreach (string page in Directory.GetFiles(Path.Combine(BuiltLab.RootFolder, "labs", lab.Name), "*.md"))
            File.Copy(page, Path.Combine(root, "labs", lab.Name, Path.GetFileName(page)));
        Array.ForEach(Solved, Compile);
        var start = new ProcessStartInfo("dotnet", ["test", Suite, "--filter", $"Name={scenario}"])
        {
            WorkingDirectory = root,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            UseShellExecute = false,
        };
        start.Environment["LABS_SEED"] = seed;
        start.Environment["LABS_TRIALS"] = $"{trials}";
        // The SDK sets this variable if it tests a project, and its output is redirected.
        start.Environment["MSBUILDENSURESTDOUTFORTASKPROCESSES"] = "1";
        start.Environment.Remove("_MSBUILDTLENABLED");
        using var process = Process.Start(start)!;
        var errors = process.StandardError.ReadToEndAsync();
        string output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return output + errors.GetAwaiter().GetResult();
    }

    private void CopySuite()
    {
        string built = BuildSuite();
        Directory.CreateDirectory(_folder);
        File.WriteAllText(Path.Combine(_folder, "..", $"{lab.Assembly}.Tests.csproj"), "");
        foreach (string file in Directory.GetFiles(built))
            File.Copy(file, Path.Combine(_folder, Path.GetFileName(file)));

        using var resolver = new DefaultAssemblyResolver();
        resolver.AddSearchDirectory(built);
        var reading = new ReaderParameters { AssemblyResolver = resolver };
        using var suite = AssemblyDefinition.ReadAssembly(Path.Combine(built, Path.GetFileName(Suite)), reading);
        SetMetadata(suite, "Subject", string.Join(';', Solved.Select(AssemblyOf)));
        SetMetadata(suite, "Submission", "labs");
        SetMetadata(suite, "WithModel", model ?? "");
        suite.Write(Suite);
    }

    // A build of the whole solution has built it already.
    private string BuildSuite()
    {
        string project = Path.Combine(BuiltLab.RootFolder, "labs", lab.Name, "tests");
        string built = Path.Combine(project, "bin", Installation.Configuration, new DirectoryInfo(AppContext.BaseDirectory).Name);
        string framework = typeof(Lab).Assembly.Location;
        lock (Building)
        {
            if (File.GetLastWriteTimeUtc(Path.Combine(built, Path.GetFileName(framework))) < File.GetLastWriteTimeUtc(framework))
                Assert.That(Dotnet.Run(project, ["build", "-c", Installation.Configuration, "-p:IsFrameworkBuilt=true"]), Is.Null);
        }

        return built;
    }

    private static void SetMetadata(AssemblyDefinition suite, string key, string value)
    {
        var old = suite.CustomAttributes.FirstOrDefault(one => one.ConstructorArguments is [{ Value: string name }, _] && name == key);
        suite.CustomAttributes.Remove(old);
        var constructor = typeof(AssemblyMetadataAttribute).GetConstructor([typeof(string), typeof(string)]);
        var attribute = new CustomAttribute(suite.MainModule.ImportReference(constructor));
        attribute.ConstructorArguments.Add(new(suite.MainModule.TypeSystem.String, key));
        attribute.ConstructorArguments.Add(new(suite.MainModule.TypeSystem.String, value));
        suite.CustomAttributes.Add(attribute);
    }

    private string AssemblyOf(Lab solved) => Path.Combine(root, $"{solved.Assembly}.dll");

    private void Compile(Lab solved)
    {
        var sources = Directory.GetFiles(Path.Combine(root, "labs", solved.Name, "src"), "*.cs")
            .Select(file => CSharpSyntaxTree.ParseText(SourceText.From(File.ReadAllText(file), System.Text.Encoding.UTF8), path: file))
            .Append(CSharpSyntaxTree.ParseText(Usings));
        string[] libraries =
        [
            .. Directory.GetFiles(Path.GetDirectoryName(typeof(object).Assembly.Location)!, "System.*.dll")
                .Where(file => !file.Contains(".Native.", StringComparison.Ordinal)),
            .. Directory.GetFiles(_folder, "*.Api.dll"),
            Path.Combine(_folder, "Labs.Framework.dll"),
        ];
        var compilation = CSharpCompilation.Create(
            solved.Assembly,
            sources,
            libraries.Select(file => MetadataReference.CreateFromFile(file)),
            new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, nullableContextOptions: NullableContextOptions.Enable));
        using var assembly = File.Create(AssemblyOf(solved));
        using var symbols = File.Create(Path.ChangeExtension(AssemblyOf(solved), ".pdb"));
        var result = compilation.Emit(assembly, symbols, options: new(debugInformationFormat: DebugInformationFormat.PortablePdb));
        Assert.That(result.Success, Is.True, string.Join('\n', result.Diagnostics));
    }
}
