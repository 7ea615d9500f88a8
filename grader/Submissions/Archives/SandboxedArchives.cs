using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using System.Text;
using Labs.Grader.Processes;

namespace Labs.Grader.Submissions;

/// <summary>Unpacks the archives of one submission in a sandboxed child process, because a damaged or malicious archive can exhaust memory,
/// or exploit the library that reads it.</summary>
/// <remarks>
/// <para>This class is the grader's side, and <see cref="UnpackerMain"/> is the child's. Messages to the child are <i>orders</i>, and
/// messages from it are <i>reports</i>. The child can't open any submission's files, so it gets an archive through its pipe. One
/// <i>exchange</i> goes like this:</para>
/// <list type="number">
/// <item>This class sends <c>Open</c> to list an archive, or <c>Read</c> to unpack a <i>part</i> (a byte range) of one file.</item>
/// <item>The child reports <c>Needs</c> any number of times. Each time, this class sends a <c>Block</c> of the packed archive.</item>
/// <item>The child reports the result, or an error.</item>
/// </list>
/// <para>Only one such exchange can be in progress, so an instance is not thread-safe. All archives of an instance count towards the same
/// limits. <see cref="Dispose"/> returns a healthy process to a pool, and the next instance that takes the process resets it.</para>
/// </remarks>
internal sealed class SandboxedArchives(ArchiveLimits limits, CancellationToken cancel = default) : IDisposable
{
    // Some callers need only a file's first bytes, so the first part is this small. A later part is as long as all parts before it
    // together, up to the size limit of a message.
    private const int PartBytesMin = 32 * 1024;

    // How to start the child: its subcommand, and the JSON types of its messages.
    private static readonly ChildKind Kind = new(UnpackerMain.Verb, UnpackerJson.Default);
    private static readonly ConcurrentBag<ChildProcess<UnpackerReport>> IdleProcesses = [];

    // The packed archives, from which blocks are served. An order refers to an archive by its index here.
    private readonly List<Stream> _archives = [];
    private ChildProcess<UnpackerReport>? _process;
    private ReportWaiter<UnpackerReport>? _waiter;
    private bool _isDisposed;

    // After an exception in the middle of an exchange, the process is dead or out of step, and its open archives are lost. So every later
    // request rethrows that exception. An error that the child reports as its result doesn't set this field.
    private ExceptionDispatchInfo? _failure;

    /// <summary>The child process's limits on memory and time, for all archives together.</summary>
    public ProcessLimits ProcessLimits { get; init; } = ProcessLimits.Default;

    // A process keeps the memory limit with which it was started, so only processes with the default limits are pooled.
    private bool IsReusable => ProcessLimits == ProcessLimits.Default;

    /// <summary>Lists the files of an archive, which can be read until this object is disposed.</summary>
    /// <inheritdoc cref="Archive.Open(SourceEntry, ArchiveLimits, Encoding)"/>
    /// <exception cref="GraderException">The process has failed because of the machine.</exception>
    public IReadOnlyList<SourceEntry> Open(SourceEntry file, Encoding? names = null)
    {
        var (number, name) = (_archives.Count, Path.GetFileName(file.Path));
        // 'file' may be a nested archive that an earlier call has listed. Serving a block of it must not start a second exchange in the
        // middle of the first. So the streams below refuse to seek (IsSequential), which makes OpenArchive copy a nested archive into
        // memory.
        _archives.Add(file.OpenArchive());
        var order = new UnpackerOrder(number) { Open = new(name, _archives[number].Length, limits, names?.CodePage) };
        return
        [
            .. Ask(name, order).Files.Select((listed, index) => new SourceEntry(
                listed.Path,
                listed.Length,
                listed.IsLink,
                () => new BlockStream(listed.Length, offset => (offset, ReadPart(index, offset))) { IsSequential = true })),
        ];

        byte[] ReadPart(int index, long offset) => Ask(
            name,
            new UnpackerOrder(number) { Read = new(index, offset, (int)Math.Clamp(offset, PartBytesMin, UnpackerMain.BlockBytes)) }).Bytes;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        foreach (var archive in _archives) archive.Dispose();
        if (_process is not null && _failure is null && IsReusable) IdleProcesses.Add(_process);
        else _process?.Dispose();
        _process = null;
        _isDisposed = true;
    }

    // Runs one exchange, and turns an error that the child reports into an exception. 'name' is the archive's name, for error messages.
    private UnpackerReport Ask(string name, UnpackerOrder order)
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        _failure?.Throw();
        UnpackerReport report;
        try
        {
            report = SendAndServeBlocks(_process ?? Start(), name, order);
        }
        catch (Exception error)
        {
            _failure = ExceptionDispatchInfo.Capture(error);
            throw;
        }

        if (report.Refused is { } refused) throw new InputException(refused);
        return report.Unreadable is { } reason ? throw Archive.Damaged(name, reason) : report;
    }

    private UnpackerReport SendAndServeBlocks(ChildProcess<UnpackerReport> process, string name, UnpackerOrder order)
    {
        process.Send(order);
        while (true)
        {
            var report = AwaitReport(process, name);
            if (report.Needs is not { } offset) return report;
            process.Send(new UnpackerOrder(order.Archive) { Block = ReadBlock(_archives[order.Archive], offset) });
        }
    }

    private static byte[] ReadBlock(Stream archive, long offset)
    {
        byte[] block = new byte[Math.Clamp(archive.Length - offset, 0, UnpackerMain.BlockBytes)];
        archive.Position = offset;
        archive.ReadExactly(block);
        return block;
    }

    private ChildProcess<UnpackerReport> Start()
    {
        _process = (IsReusable ? TakeIdleProcess() : null) ?? new ChildProcess<UnpackerReport>(Kind, ProcessLimits.Memory);
        // The waiter counts processor time from its creation. So create it once for all exchanges, and only after the child's startup.
        _process.AwaitStart(cancel);
        _waiter = new ReportWaiter<UnpackerReport>(_process, ProcessLimits);
        _process.Send(new UnpackerOrder(Archive: 0) { IsReset = true });
        return _process;
    }

    private static ChildProcess<UnpackerReport>? TakeIdleProcess()
    {
        while (IdleProcesses.TryTake(out var process))
        {
            if (!process.HasClosed) return process;
            process.Dispose();
        }

        return null;
    }

    private UnpackerReport AwaitReport(ChildProcess<UnpackerReport> process, string name) => _waiter!.Await(cancel) switch
    {
        (WaitEnd.Report, { } report) => report,
        (WaitEnd.Death, _) => throw ErrorOf(process.Reap(), name),
        (WaitEnd.ProcessorLimit, _) => throw Refusal(name, $"takes more than {ProcessLimits.Processor.TotalSeconds:0.###} s of processor time"),
        // The wall-clock limit expired before the limit on processor time did.
        _ => throw new GraderException("the process that unpacks archives got no processor time; the machine may be overloaded"),
    };

    // Creates the error for the child's death. An InputException blames the submission, and a GraderException blames the machine.
    private Exception ErrorOf(ChildDeath death, string name)
    {
        if (!death.IsSubmissionFault) return new GraderException(death.Explain("the process that unpacks archives"));
        return death.Status == ChildExit.Memory
            ? Refusal(name, $"needs more than {ProcessLimits.Memory / ArchiveLimits.Megabyte} MB of memory")
            : Refusal(name, "ends in a crash");
    }

    private static InputException Refusal(string name, string why) =>
        new($"{name} is damaged or too large: unpacking it {why}; submit a plain zip archive of the lab's sources");
}
