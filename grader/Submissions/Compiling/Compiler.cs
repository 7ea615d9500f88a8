namespace Labs.Grader.Submissions;

/// <summary>Has submissions compiled in a separate process, which can't read any of them itself.</summary>
/// <param name="limits">The limits for one submission.</param>
/// <param name="cache">The answers of earlier commands; null to compile each time.</param>
/// <param name="server">The socket of the <see cref="CompilerServer"/> to use; null for a process that ends with this object.</param>
internal sealed class Compiler(CompilerLimits limits, CheckCache? cache = null, string? server = null) : IDisposable
{
    /// <summary>The hidden command that starts the process.</summary>
    public const string Verb = "compiler";

    private readonly CompilerProcess _compiler = new(limits);

    /// <summary>Creates the compiler for a command on one submission, which reuses the work of the user's earlier commands.</summary>
    public static Compiler For(SubmissionChoice choice)
    {
        var cache = choice.Catalog.Cache is { } found && !found.CameWith(choice.Folder, choice.Catalog.Labs()) ? found : null;
        // Only students compile again and again. After the grade of someone else's work, no process stays.
        return new Compiler(CompilerLimits.Default, cache, choice.Given is null ? cache?.ServerSocket : null);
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
        var report = server is not null && cache?.TryCreate() == true ? CompilerServer.TryAsk(server, job, cancel) : null;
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
