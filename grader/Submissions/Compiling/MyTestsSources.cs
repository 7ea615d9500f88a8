using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>The tests that a student has written in a lab's <c>my-tests</c> folder, with what they are compiled against.</summary>
/// <param name="Suite">The paths of the lab's built test suite, and of the assemblies with the lab's interfaces (<c>Contracts</c>).</param>
/// <param name="Files">The C# files, with paths such as <c>raft/my-tests/MyScenarios.cs</c>.</param>
internal sealed record MyTestsSources(SuiteFiles Suite, IReadOnlyList<SourceFile> Files)
{
    /// <summary>The student's solution, for tests that use its classes directly; null to compile the tests without it.</summary>
    public LabSources? Submission { get; init; }

    /// <summary>Reads the suite's assemblies, and returns a self-contained job for <see cref="MyTestsCheck"/>.</summary>
    public CompileJob ToJob()
    {
        // NameBeside turns Labs.Raft.Tests into Labs.Raft.MyTests. The suite makes its internal members visible to that assembly name.
        var tests = new LabSources(Lab: MyTests.Folder, MyTests.NameBeside(Path.GetFileNameWithoutExtension(Suite.Assembly)), Files);
        byte[] suite = File.ReadAllBytes(Suite.Assembly);
        byte[][] contracts = [.. Suite.Contracts.Select(File.ReadAllBytes)];
        return new CompileJob(CompileKind.MyTests, Submission is null ? [] : [Submission], contracts) { Tests = new(tests, suite) };
    }
}
