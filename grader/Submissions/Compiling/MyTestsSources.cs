using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>The C# files in a lab's folder <c>my-tests</c>.</summary>
/// <param name="Files">The files, with paths such as <c>raft/my-tests/MyScenarios.cs</c>.</param>
internal sealed record MyTestsSources(SuiteFiles Suite, IReadOnlyList<SourceFile> Files)
{
    /// <summary>The student's classes; null to compile the scenarios without them.</summary>
    public LabSources? Submission { get; init; }

    /// <summary>Reads the suite, and returns the job for <see cref="MyTestsCheck"/>.</summary>
    public CompileJob ToJob()
    {
        var tests = new LabSources(MyTests.Folder, MyTests.NameBeside(Path.GetFileNameWithoutExtension(Suite.Assembly)), Files);
        byte[] suite = File.ReadAllBytes(Suite.Assembly);
        byte[][] contracts = [.. Suite.Contracts.Select(File.ReadAllBytes)];
        return new CompileJob(CompileKind.MyTests, Submission is null ? [] : [Submission], contracts) { Tests = new(tests, suite) };
    }
}
