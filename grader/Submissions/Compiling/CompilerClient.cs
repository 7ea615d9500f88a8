using Labs.Grader.Processes;

namespace Labs.Grader.Submissions;

/// <summary>Compiles a submission and checks it for forbidden code, in a separate process that protects the grader.</summary>
/// <remarks>
/// <para>A job holds the content of the student's files, and <see cref="CompilePipeline"/> compiles it in the other process. That process
/// has time and memory limits, because hostile sources can crash a compiler: sixty thousand nested parentheses overflow Roslyn's stack. The
/// process can't read any submission by itself, and never loads a student's code.</para>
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

    private readonly CompilerProcess _ownProcess = new(limits);

    /// <summary>Creates a client for a command on one submission. It uses the user's cache, unless the submission could have forged
    /// it.</summary>
    public static CompilerClient For(SubmissionChoice choice)
    {
        // MayComeFrom is true if the cache's folder lies inside the submission, or inside a repository around it.
        var cache = choice.Catalog.Cache is { } found && !found.MayComeFrom(choice.Folder, choice.Catalog.Labs()) ? found : null;
        // Given is the path of someone else's submission, or null for the user's own work. Only a student compiles the same work again and
        // again, so only that case leaves a server running.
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
    public void Dispose() => _ownProcess.Dispose();

    private CompileReport Compile(CompileJob job, CancellationToken cancel)
    {
        // TryPrepare creates the cache's folder, which also holds the server's socket, and checks that only this user can open the folder.
        // TryAsk returns null after any failure of the server, and also if the wait is canceled.
        var report = server is not null && cache?.TryPrepare() == true ? CompilerServer.TryAsk(server, job, cancel) : null;
        cancel.ThrowIfCancellationRequested();
        report ??= _ownProcess.Ask(job, cancel);
        // Planting a bug for an exercise compiles dozens of changed copies, each only once, so caching them would be wasted.
        if (job.Kind != CompileKind.ChangedCopy) cache?.Store(job, report);
        return report;
    }

    // Refused is a compile error, and Exhausted means that the sources crashed the compiler or made it exceed a limit. Broken is a fault of
    // the grader or the lab.
    private static Exception ErrorOf(CompileReport report) => (report.Refused ?? report.Exhausted) is { } studentError
        ? new InputException(studentError)
        : new GraderException($"the submission could not be compiled: {report.Broken}");
}
