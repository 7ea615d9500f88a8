using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Simulation;

namespace Labs.Grader.Questions;

/// <summary>A student's compiled submission together with its sources, from which quizzes and bug hunts make copies with a planted
/// bug.</summary>
/// <remarks>A lab may build on <i>lower</i> labs, as a key-value service builds on Raft. The compiler's result lists both the sources and
/// the assemblies (<c>Images</c>) by lab. Index 0 is this lab, and the lower labs follow. Only this lab's code is ever changed.</remarks>
internal sealed class StudentCode
{
    private readonly CompilerClient _compiler;
    private readonly CompileJob _originalCompileJob;
    private readonly CheckedSubmission _checked;

    /// <summary>Reads and compiles a submission.</summary>
    /// <exception cref="InputException">The submission is missing, does not compile, or breaks a rule for submitted code, as by using a
    /// forbidden API.</exception>
    public StudentCode(
        CompilerClient compiler, BuiltSuite suite, SubmissionChoice choice, SandboxFeatures sandbox, CancellationToken cancel)
    {
        (_compiler, Suite, WithReference) = (compiler, suite, choice.WithReference);
        // The compiler is sandboxed, so the builder reads the files for it: the sources, and the lab's interfaces (Contracts). Check
        // compiles them, and lists any uses of forbidden code as Violations.
        _originalCompileJob = new CompileJobBuilder(choice, suite.Suite.Lab.Name, suite.Files.Contracts).Build().Job;
        _checked = compiler.Check(_originalCompileJob, cancel);
        if (_checked.Violations.Count > 0) throw BrokenRules.Refusal(_checked.Violations);
        // Models names the lower labs that the suite replaces with test doubles.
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

    /// <summary>The sources of all <see cref="Files"/>.</summary>
    /// <remarks>If no lower lab adds any, this must be the same object as <see cref="LabIndex"/>, because callers compare the two to tell
    /// whether there are lower labs.</remarks>
    public SourceIndex FullIndex { get; }

    /// <summary>Whether a question may show an event without leaking the internals of a reference solution.</summary>
    /// <remarks>A save may be shown only if the student declared its type. A message (an event that has a peer) may be shown if the student
    /// declared its type, or if no reference solution takes part in the run. All other events may be shown.</remarks>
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
            var copy = _compiler.Check(new CompileJob(CompileKind.ChangedCopy, [changed], _originalCompileJob.Contracts), cancel);
            return copy.Violations.Count > 0 ? null : Job with { Images = [copy.Images[0], .. Job.Images.Skip(1)] };
        }
        catch (InputException)
        {
            return null;
        }
    }
}
