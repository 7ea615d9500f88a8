using Labs.Grader.Processes;

namespace Labs.Grader.Submissions;

/// <summary>Compiles a submission and checks it for forbidden code, in a separate process that protects the grader.</summary>
/// <remarks>
/// <para>The input is a job with the content of the student's files, which <see cref="CompileJobBuilder"/> has read after
/// <see cref="LabCatalog"/> found the lab and <see cref="SubmissionLocator"/> found the files. This class sends the job to a process that
/// runs <see cref="CompilePipeline"/>. That process has time and memory limits, because hostile sources can crash a compiler: sixty
/// thousand nested parentheses overflow Roslyn's stack. It can't read any submission by itself, and never loads a student's code.</para>
/// <para>A submission is checked twice (<see cref="Verifier"/>). Its sources go through the same analyzers and list of banned APIs as in
/// the student's own build, so the errors are the same. In addition, its assembly may use only the parts of .NET that
/// <c>AllowedTypes.txt</c> lists, because a deny list covers only the APIs that its author thought of.</para>
/// <para>To save time, this class tries the cache first, then a compiler that stays alive between a student's commands
/// (<see cref="CompilerServer"/>), and only then starts its own process. Using the SDK's precompiled Roslyn instead would save less time,
/// and would make a grade depend on the SDK's version.</para>
/// <para>The same sources must always compile to the same program, or old results could no longer be verified. So if the student's own
/// build differs from the grader's, change the student's build.</para>
/// <para>To explain a compile error, add its help text to <see cref="CompileHints"/>, and a case to <c>CompileErrorTests</c>. If the error
/// causes follow-up errors, let <see cref="CompileErrors"/> hide those.</para>
/// </remarks>
/// <param name="limits">The time and memory limits for compiling one submission.</param>
/// <param name="cache">The results of earlier commands; null to compile every time.</param>
/// <param name="server">The socket path of the <see cref="CompilerServer"/>, which is used only together with a cache; null to use a
/// process that ends with this object.</param>
internal sealed class CompilerClient(ProcessLimits limits, CompileCache? cache = null, string? server = null) : IDisposable
{
    /// <summary>The grader's hidden subcommand that runs the compiler's process.</summary>
    public const string Verb = "compiler";

    private readonly CompilerProcess _compiler = new(limits);

    /// <summary>Creates a client for a command on one submission. It uses the user's cache, unless the submission could have forged
    /// it.</summary>
    public static CompilerClient For(SubmissionChoice choice)
    {
        var cache = choice.Catalog.Cache is { } found && !found.MayComeFrom(choice.Folder, choice.Catalog.Labs()) ? found : null;
        // Only students compile again and again, and they don't name a submission's path. Grading someone else's work, whose path is given,
        // leaves no server running.
        return new CompilerClient(ProcessLimits.Default, cache, choice.Given is null ? cache?.ServerSocket : null);
    }

    /// <summary>Compiles and verifies the sources of a job. The caller must still refuse a result that has violations.</summary>
    /// <exception cref="InputException">The sources don't compile, or the compiler exceeded its limits.</exception>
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
        // Planting a bug for an exercise compiles dozens of changed copies, each only once, so caching them would be wasted.
        if (job.Kind != CompileKind.ChangedCopy) cache?.Store(job, report);
        return report;
    }

    private static Exception ErrorOf(CompileReport report) => (report.Refused ?? report.Exhausted) is { } studentError
        ? new InputException(studentError)
        : new GraderException($"the submission could not be compiled: {report.Broken}");
}
