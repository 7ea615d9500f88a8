using Labs.Grader.Processes;

namespace Labs.Grader.Submissions;

/// <summary>Reads submissions, and has them compiled in a separate process, which can't read any of them itself.</summary>
/// <param name="limits">The limits for one submission.</param>
/// <param name="cache">The answers of earlier commands; null to compile each time.</param>
/// <param name="server">The socket of the <see cref="CompilerServer"/> to use; null for a process that ends with this object.</param>
internal sealed class Compiler(CompilerLimits limits, CheckCache? cache = null, string? server = null) : IDisposable
{
    /// <summary>The hidden command that starts the process.</summary>
    public const string Verb = "compiler";

    /// <summary>The process that compiles.</summary>
    /// <remarks>By default, the runtime would optimize thousands of Roslyn's methods during the first compilations, which takes much longer
    /// than these do.</remarks>
    public static readonly ChildKind Compiling = new(Verb, CompilerJson.Default) { CallsBeforeOptimizing = 10_000 };

    private readonly CompilerProcess _compiler = new(Compiling, limits);

    /// <summary>Creates the compiler for a command on one submission, which reuses the work of the user's earlier commands.</summary>
    public static Compiler For(SubmissionChoice choice)
    {
        var cache = choice.Catalog.Cache is { } found && !found.CameWith(choice.Folder) ? found : null;
        // Only students compile again and again. After the grade of someone else's work, no process stays.
        return new Compiler(CompilerLimits.Default, cache, choice.Given is null ? cache?.ServerSocket : null);
    }

    /// <summary>Reads, compiles and verifies a submission.</summary>
    /// <exception cref="InputException">The submission is missing, invalid, or does not compile.</exception>
    public CheckedSubmission Check(CompileOrder order, CancellationToken cancel)
    {
        var (job, root) = order.Prepare(read => Read(read, cancel));
        var report = cache?.Find(job) ?? Compile(job, cancel);
        return (report.Submission ?? throw ErrorOf(report)) with { Name = order.Choice.Name, Root = root };
    }

    /// <summary>Hashes all files of a submission as in its result; returns an empty text if they can't be read.</summary>
    public string HashOf(SubmissionChoice choice, string lab, CancellationToken cancel) => HashesOf(choice, lab, cancel)[0];

    /// <summary>Returns the same hash as <see cref="HashOf"/>, and then those that earlier releases may have stored.</summary>
    public IReadOnlyList<string> HashesOf(SubmissionChoice choice, string lab, CancellationToken cancel) =>
        SubmissionCheck.HashesOf(() => Read(new ReadOrder(choice.ToAbsolute(), lab), cancel));

    /// <inheritdoc/>
    public void Dispose() => _compiler.Dispose();

    private CompileReport Compile(CompileJob job, CancellationToken cancel)
    {
        var report = server is not null && cache?.TryCreate() == true ? CompilerServer.TryAsk(server, job, cancel) : null;
        cancel.ThrowIfCancellationRequested();
        report ??= _compiler.Ask(new CompilerRequest(job), cancel);
        // A hunt compiles dozens of copies, and each only once.
        if (job.Kind != CompileKind.ChangedCopy) cache?.Keep(job, report);
        return report;
    }

    private ReadSubmission Read(ReadOrder order, CancellationToken cancel)
    {
        if (order.IsPlainFolder()) return order.Read();
        // A damaged archive can fill the memory. Each submission has its own process, which can't read any other.
        var (confined, access) = order.Confined();
        using var unpacker = new CompilerProcess(Compiling with { Access = access }, limits);
        var report = unpacker.Ask(new CompilerRequest(Read: confined), cancel);
        return report.Read ?? throw ErrorOf(report);
    }

    private static Exception ErrorOf(CompileReport report) => (report.Refused ?? report.Exhausted) is { } refused
        ? new InputException(refused)
        : new GraderException($"the submission could not be compiled: {report.Broken}");
}
