using System.Reflection;
using System.Runtime.Loader;
using System.Text;
using Labs.Toy.Tests;
using Mono.Cecil;
using NUnit.Framework.Api;
using NUnit.Framework.Interfaces;
using NUnit.Framework.Internal;

namespace Labs.Testing.Tests.NUnit;

/// <summary>The toy suite in a separate repository, which NUnit runs as in <c>dotnet test</c>.</summary>
internal sealed class SuiteRun : IDisposable
{
    private const string Head =
        "using System.Threading.Tasks; using Labs.Testing; using Labs.Toy.Tests; [assembly: StartHere] namespace Other;";

    private readonly string _folder;
    private readonly string _submission;
    private string _suite = "";
    private string? _mine;

    public SuiteRun(string submission = "answers")
    {
        _submission = submission;
        Root = Directory.CreateTempSubdirectory("labs-").FullName;
        _folder = Directory.CreateDirectory(Path.Combine(Root, "labs", "toy", "tests", "bin")).FullName;
        File.WriteAllText(Path.Combine(Root, "Labs.sln"), "");
        File.WriteAllText(Path.Combine(_folder, "..", "Labs.Toy.Tests.csproj"), "");
        string built = Path.GetDirectoryName(typeof(ToyCluster).Assembly.Location)!;
        File.Copy(Path.Combine(built, Lab.FileName), Path.Combine(_folder, Lab.FileName));
        Subject = Path.Combine(Root, submission, "toy", "src", "bin", "Labs.Toy.dll");
        Directory.CreateDirectory(Path.GetDirectoryName(Subject)!);
        BuildSuite(File.ReadAllBytes(Path.Combine(built, "Labs.Toy.Tests.dll")));
    }

    /// <summary>The path of the submission's assembly.</summary>
    public string Subject { get; }

    /// <summary>The repository's root.</summary>
    public string Root { get; }

    /// <summary>The output of the runs.</summary>
    public StringBuilder Output { get; } = new();

    /// <summary>The parameters of <c>.runsettings</c> for the next runs.</summary>
    public Dictionary<string, string> Parameters { get; } = new() { ["Part"] = "", ["Trials"] = "" };

    /// <summary>Replaces the toy's scenarios with others.</summary>
    /// <param name="classes">The classes with the scenarios.</param>
    /// <param name="listed">The scenarios in lab.json, each as its part, name and points, such as <c>A Greets 2</c>.</param>
    public void Replace(string classes, params string[] listed) => ReplaceWith("", classes, listed);

    /// <summary>Replaces the toy's scenarios with others, in an assembly with more attributes.</summary>
    public void ReplaceWith(string attributes, string classes, params string[] listed)
    {
        BuildSuite(Submissions.CompileSuite("Other", Head.Replace("namespace", $"{attributes} namespace") + classes).Assembly);
        string[][] words = [.. listed.Select(line => line.Split(' '))];
        var parts = words.Select(word => $$"""{ "name": "{{word[0]}}", "title": "Part" }""").Distinct();
        var scenarios = words.Select(word => $$"""{ "name": "{{word[1]}}", "points": {{word[2]}}, "trials": 2 }""");
        File.WriteAllText(Path.Combine(_folder, Lab.FileName), $$"""
            {
              "name": "toy", "title": "A toy", "assembly": "Labs.Toy",
              "parts": [{{string.Join(',', parts)}}], "scenarios": [{{string.Join(',', scenarios)}}]
            }
            """);
    }

    /// <summary>Lets the next runs test a student's own scenarios and plans.</summary>
    public void UseMine(string classes)
    {
        var image = Submissions.CompileSuite("Labs.Toy.MyTests", Head + classes);
        _mine = Path.Combine(Directory.CreateDirectory(Path.Combine(Root, "labs", "toy", "my-tests", "bin")).FullName, "Labs.Toy.MyTests.dll");
        File.WriteAllBytes(_mine, image.Assembly);
        File.WriteAllBytes(Path.ChangeExtension(_mine, ".pdb"), image.Symbols!);
    }

    /// <summary>Runs the suite in a separate session.</summary>
    /// <param name="subject">The submission; <see langword="null"/> for none.</param>
    /// <param name="environment">Environment variables, such as <c>LABS_SEED=0x17</c>.</param>
    /// <returns>The results, by the names of the tests.</returns>
    public Dictionary<string, ITestResult> Run(SubmissionAssembly? subject, params string[] environment)
    {
        File.Delete(Subject);
        if (subject is not null)
        {
            File.WriteAllBytes(Subject, subject.Assembly);
            File.WriteAllBytes(Path.ChangeExtension(Subject, ".pdb"), subject.Symbols!);
        }

        // These tests may themselves run under the terminal logger.
        string[][] variables = [.. environment.Prepend("_MSBUILDTLENABLED=0").Select(variable => variable.Split('='))];
        foreach (string[] variable in variables)
            Environment.SetEnvironmentVariable(variable[0], variable[1]);
        try
        {
            return RunSeparately();
        }
        finally
        {
            foreach (string[] variable in variables)
                Environment.SetEnvironmentVariable(variable[0], null);
        }
    }

    public void Dispose()
    {
        CheckedPicture.CheckAllIn(Root);
        try
        {
            Directory.Delete(Root, recursive: true);
        }
        catch (Exception error) when (OperatingSystem.IsWindows() && error is IOException or UnauthorizedAccessException)
        {
            // Windows can't delete the assemblies that this process has loaded.
        }
    }

    /// <summary>Runs the suite on a thread that doesn't belong to the current NUnit run.</summary>
    private Dictionary<string, ITestResult> RunSeparately()
    {
        var results = new Dictionary<string, ITestResult>();
        Exception? error = null;
        var thread = new Thread(() =>
        {
            try
            {
                // A separate load context gives the suite a separate session.
                var context = new AssemblyLoadContext("suite");
                var suite = context.LoadFromAssemblyPath(_suite);
                Collect(RunNUnit(_mine is null ? suite : context.LoadFromAssemblyPath(_mine)), results);
            }
            catch (Exception caught)
            {
                error = caught;
            }
        });
        thread.UnsafeStart();
        thread.Join();
        return error is null ? results : throw new InvalidOperationException("The run failed.", error);
    }

    /// <summary>Adds the metadata that a build of the suite would add.</summary>
    private void BuildSuite(byte[] built)
    {
        using var suite = AssemblyDefinition.ReadAssembly(new MemoryStream(built));
        var constructor = suite.MainModule.ImportReference(
            typeof(AssemblyMetadataAttribute).GetConstructor([typeof(string), typeof(string)]));
        foreach (var (key, value) in new[] { ("Subject", Subject), ("Submission", Path.Combine(Root, _submission)) })
        {
            var attribute = new CustomAttribute(constructor);
            attribute.ConstructorArguments.Add(new(suite.MainModule.TypeSystem.String, key));
            attribute.ConstructorArguments.Add(new(suite.MainModule.TypeSystem.String, value));
            suite.CustomAttributes.Add(attribute);
        }

        suite.Write(_suite = Path.Combine(_folder, $"{suite.Name.Name}.dll"));
    }

    private ITestResult RunNUnit(Assembly suite)
    {
        var runner = new NUnitTestAssemblyRunner(new DefaultTestAssemblyBuilder());
        // NUnit keeps parameters for the whole process, so each run sets all of them.
        runner.Load(suite, new Dictionary<string, object>
        {
            ["NumberOfTestWorkers"] = 0,
            ["SynchronousEvents"] = true,
            ["TestParametersDictionary"] = Parameters,
        });
        return runner.Run(new Listener(Output), TestFilter.Empty);
    }

    private sealed class Listener(StringBuilder output) : ITestListener
    {
        public void TestStarted(ITest test)
        {
        }

        public void TestFinished(ITestResult result)
        {
        }

        public void TestOutput(TestOutput written) => output.Append(written.Text);

        public void SendMessage(TestMessage message)
        {
        }
    }

    private static void Collect(ITestResult result, Dictionary<string, ITestResult> results)
    {
        if (!result.Test.IsSuite)
            results.Add(result.Test.Name, result);
        foreach (var child in result.Children)
            Collect(child, results);
    }
}
