using Labs.Grader.Processes;

namespace Labs.Grader.Submissions;

/// <summary>The grader's way to compile a submission and to check it for forbidden code, in a separate process.</summary>
/// <remarks>
/// <para>In <c>Submissions</c>, <see cref="LabCatalog"/> finds the lab, <see cref="SubmissionLocator"/> finds the student's files, and
/// <see cref="CompileJobBuilder"/> reads them. This class sends their content to a process that runs <see cref="CompilePipeline"/>. That
/// process has limits, because hostile sources can crash a compiler: sixty thousand nested parentheses overflow Roslyn's stack. It can't
/// read any submission by itself, and never loads a student's code.</para>
/// <para>A submission is checked twice (<see cref="Verifier"/>). Its sources get the same analyzers and the same list of banned APIs as in
/// the student's own build, so the errors are the same. And its assembly may use only those parts of .NET that <c>AllowedTypes.txt</c>
/// lists, because a list of bans covers only the APIs that its author thought of.</para>
/// <para>For a student, the process stays alive between commands (<see cref="CompilerServer"/>). The SDK's precompiled Roslyn would save
/// less time, and a grade would then depend on the SDK's version.</para>
/// <para>A change must preserve this: the same sources compile to the same program, or old results could no longer be verified. So if the
/// student's own build differs from the grader's, change the student's build.</para>
/// <para>To explain a compile error, add its help to <see cref="CompileHints"/>, and a case to <c>CompileErrorTests</c>. If it causes other
/// errors, let <see cref="CompileErrors"/> hide those.</para>
/// </remarks>
/// <param name="limits">The limits for one submission.</param>
/// <param name="cache">The answers of earlier commands; null to compile each time.</param>
/// <param name="server">The socket of the <see cref="CompilerServer"/> to use; null for a process that ends with this object.</param>
internal sealed class CompilerClient(ProcessLimits limits, CheckCache? cache = null, string? server = null) : IDisposable
{
    /// <summary>The hidden command that starts the process.</summary>
    public const string Verb = "compiler";

    private readonly CompilerProcess _compiler = new(limits);

    /// <summary>Creates the compiler for a command on one submission, which reuses the work of the user's earlier commands.</summary>
    public static CompilerClient For(SubmissionChoice choice)
    {
        var cache = choice.Catalog.Cache is { } found && !found.CameWith(choice.Folder, choice.Catalog.Labs()) ? found : null;
        // Only students compile again and again. After the grade of someone else's work, no process stays.
        return new CompilerClient(ProcessLimits.Default, cache, choice.Given is null ? cache?.ServerSocket : null);
    }

    /// <summary>Compiles and verifies the sources of a job.</summary>
    /// <exception cref="InputException">They don't compile.</exception>
    public CheckedSubmission Check(CompileJob job, CancellationToken cancel)
    {
        var report = cache?.Find(job) ?? Compile(job, cancel);
        return report.Submission ?? throw ErrorOf(report);
    }

    /// <inheritdoc/>
    public void Dispose() => _compiler.Dispose();

    private CompileReport Compile(CompileJob job, CancellationToken cancel)
    {
        var report = server is not null && cache?.TryPrepare() == true ? CompilerServer.TryAsk(server, job, cancel) : null;
        cancel.ThrowIfCancellationRequested();
        report ??= _compiler.Ask(job, cancel);
        // A hunt compiles dozens of copies, and each only once.
        if (job.Kind != CompileKind.ChangedCopy) cache?.Keep(job, report);
        return report;
    }

    private static Exception ErrorOf(CompileReport report) => (report.Refused ?? report.Exhausted) is { } refused
        ? new InputException(refused)
        : new GraderException($"the submission could not be compiled: {report.Broken}");
}
