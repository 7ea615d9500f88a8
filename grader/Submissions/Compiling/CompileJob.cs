namespace Labs.Grader.Submissions;

/// <summary>A self-contained request to the compiler's process, which is sandboxed and opens no file of the course or of a
/// submission.</summary>
/// <remarks>The serialized job also determines its key in <see cref="CompileCache"/>. So any input that can affect the result, apart from
/// the grader itself, must be part of the job.</remarks>
/// <param name="Labs">The sources of the lab, followed by those of the lower labs that it builds on. When a student's own tests are
/// compiled, the list holds only the lab's sources, or is empty.</param>
/// <param name="Contracts">The assemblies with the lab's interfaces, which the submission implements and the tests call.</param>
internal sealed record CompileJob(CompileKind Kind, IReadOnlyList<LabSources> Labs, IReadOnlyList<byte[]> Contracts)
{
    /// <summary>The student's tests; null unless the kind is <see cref="CompileKind.MyTests"/>.</summary>
    public TestSources? Tests { get; init; }
}

/// <summary>A student's own tests, and the assembly of the lab's test suite, which they are compiled against.</summary>
internal sealed record TestSources(LabSources Sources, byte[] Suite);

/// <summary>The kind of the sources in a <see cref="CompileJob"/>.</summary>
internal enum CompileKind
{
    /// <summary>A submission that will run in the simulator. It is instrumented so that endless loops can be stopped.</summary>
    Simulated,

    /// <summary>A submission that will run as real processes, without instrumentation.</summary>
    Real,

    /// <summary>A copy of an already checked submission, into which Labs has planted a bug for an exercise.</summary>
    ChangedCopy,

    /// <summary>A student's own tests.</summary>
    MyTests,
}

/// <summary>The sources of one assembly, with the information needed to explain or repair missing code.</summary>
/// <param name="Lab">The lab's name, such as <c>raft</c>; <c>my-tests</c> for a student's own tests.</param>
/// <param name="Assembly">The assembly's name, such as <c>Labs.Raft</c>.</param>
internal sealed record LabSources(string Lab, string Assembly, IReadOnlyList<SourceFile> Files)
{
    /// <summary>Whether these sources are the instructor's reference solution instead of the student's code.</summary>
    public bool IsReference { get; init; }

    /// <summary>The files of the lab's starter code that the submission lacks. For example, <c>LogEntry.cs</c> is added to the compilation
    /// if a compile error mentions <c>LogEntry</c>.</summary>
    public IReadOnlyList<SourceFile> FallbackFiles { get; init; } = [];

    /// <summary>A note for the user that the submission has these same files in several places; null if it has no copies.</summary>
    public string? Note { get; init; }

    /// <summary>The symbolic links in the submission. They are not followed, which may explain a compile error.</summary>
    public IReadOnlyList<string> Links { get; init; } = [];

    /// <summary>The error to show if the student's project includes a source file from outside <c>src</c>; otherwise null.</summary>
    /// <remarks>The grader doesn't compile such files. So if a name is unknown, this error replaces the compiler's errors.</remarks>
    public SourceProblem? LinkedFile { get; init; }

    public static SourceFile[] SubmittedFiles(IEnumerable<LabSources> labs) =>
        [.. labs.Where(lab => !lab.IsReference).SelectMany(lab => lab.Files)];
}
