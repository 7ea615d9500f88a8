using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Simulation;

namespace Labs.Grader.Questions;

/// <summary>A student's compiled submission together with its sources, from which quizzes and bug hunts make copies with a planted
/// bug.</summary>
/// <remarks>A lab may build on <i>lower</i> labs, as a key-value service builds on Raft. The checked submission lists both its sources and
/// its assemblies with this lab first, and the lower labs after it. Only this lab's code is ever changed.</remarks>
internal sealed class StudentCode
{
    private readonly CompilerClient _compiler;
    private readonly CompileJob _original;
    private readonly CheckedSubmission _checked;

    /// <summary>Reads and compiles a submission.</summary>
    /// <exception cref="InputException">The submission is missing, does not compile, or breaks a rule for submitted code, as by using a
    /// forbidden API.</exception>
    public StudentCode(
        CompilerClient compiler, BuiltSuite suite, SubmissionChoice choice, SandboxFeatures sandbox, CancellationToken cancel)
    {
        (_compiler, Suite, WithReference) = (compiler, suite, choice.WithReference);
        _original = new CompileJobBuilder(choice, suite.Suite.Lab.Name, suite.Files.Contracts).Build().Job;
        _checked = compiler.Check(_original, cancel);
        if (_checked.Violations.Count > 0) throw BrokenRules.Refusal(_checked.Violations);
        Job = new WorkerJob(suite.Files, _checked.Images) { RequiredSandbox = sandbox, Models = choice.ModelsOf(suite.Suite.Lab) };
        LabIndex = new SourceIndex(_checked.Sources[0]);
        FullIndex = _checked.Sources.Count == 1 ? LabIndex : new SourceIndex(Files);
    }

    public BuiltSuite Suite { get; }

    /// <summary>The lower labs for which the reference solution replaces the submission.</summary>
    public IReadOnlyList<string> WithReference { get; }

    /// <summary>What a worker process needs in order to run trials of the unchanged submission.</summary>
    public WorkerJob Job { get; }

    /// <summary>The student's files of this lab and of the labs that it builds on.</summary>
    public IReadOnlyList<SourceFile> Files => [.. _checked.Sources.SelectMany(files => files)];

    /// <summary>The sources of this lab.</summary>
    public SourceIndex LabIndex { get; }

    /// <summary>The sources of all <see cref="Files"/>. If no lower lab adds any, this is the same object as <see cref="LabIndex"/>, which
    /// callers rely on.</summary>
    public SourceIndex FullIndex { get; }

    /// <summary>Whether a question may show an event without leaking the internals of a reference solution.</summary>
    /// <remarks>Saved state is shown only if the student declared its type. The same goes for messages (the events that have a peer), but
    /// only if a reference solution takes part in the run.</remarks>
    public bool MayDisclose(TraceEvent happened) => happened.Event == EventKind.Save
        ? FullIndex.Declares(happened.Type ?? "")
        : happened.Peer is null || WithReference.Count == 0 || FullIndex.Declares(happened.Type ?? "");

    /// <summary>Compiles this lab with a change, and reuses the assemblies of the lower labs.</summary>
    /// <returns>Null if the changed code does not compile, or breaks a rule for submitted code.</returns>
    public WorkerJob? CompileWith(CodeChange change, CancellationToken cancel)
    {
        try
        {
            var changed = new LabSources(Suite.Suite.Lab.Name, Suite.Suite.Lab.Assembly, change.Apply(_checked.Sources[0]));
            var copy = _compiler.Check(new CompileJob(CompileKind.ChangedCopy, [changed], _original.Contracts), cancel);
            return copy.Violations.Count > 0 ? null : Job with { Images = [copy.Images[0], .. Job.Images.Skip(1)] };
        }
        catch (InputException)
        {
            return null;
        }
    }
}
