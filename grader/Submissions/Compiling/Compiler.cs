namespace Labs.Grader.Submissions;

/// <summary>Reads submissions, and has them compiled in a separate process, which can't read any of them itself.</summary>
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

    /// <summary>Reads, compiles and verifies a submission.</summary>
    /// <exception cref="InputException">The submission is missing, invalid, or does not compile.</exception>
    public CheckedSubmission Check(CompileOrder order, CancellationToken cancel)
    {
        var (job, root) = order.Prepare();
        var report = cache?.Find(job) ?? Compile(job, cancel);
        return (report.Submission ?? throw ErrorOf(report)) with { Name = order.Choice.Name, Root = root };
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
