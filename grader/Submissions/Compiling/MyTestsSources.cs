using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>The tests that a student has written in a lab's <c>my-tests</c> folder, with what they are compiled against.</summary>
/// <param name="Suite">The paths of the lab's built test suite.</param>
/// <param name="Files">The C# files, with paths such as <c>raft/my-tests/MyScenarios.cs</c>.</param>
internal sealed record MyTestsSources(SuiteFiles Suite, IReadOnlyList<SourceFile> Files)
{
    /// <summary>The student's solution, for tests that use its classes directly; null to compile the tests without it.</summary>
    public LabSources? Submission { get; init; }

    /// <summary>Reads the suite's assemblies, and returns a self-contained job for <see cref="MyTestsCheck"/>.</summary>
    public CompileJob ToJob()
    {
        var tests = new LabSources(MyTests.Folder, MyTests.NameBeside(Path.GetFileNameWithoutExtension(Suite.Assembly)), Files);
        byte[] suite = File.ReadAllBytes(Suite.Assembly);
        byte[][] contracts = [.. Suite.Contracts.Select(File.ReadAllBytes)];
        return new CompileJob(CompileKind.MyTests, Submission is null ? [] : [Submission], contracts) { Tests = new(tests, suite) };
    }
}
