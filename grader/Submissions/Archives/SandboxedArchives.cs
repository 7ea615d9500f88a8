using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using System.Text;
using Labs.Grader.Processes;

namespace Labs.Grader.Submissions;

/// <summary>Unpacks the archives of one submission in a sandboxed child process, because a damaged or malicious archive can exhaust memory,
/// or exploit the library that reads it.</summary>
/// <remarks>
/// <para>This class is the grader's side, and <see cref="UnpackerMain"/> is the child's. The child can't open any submission's files, so it
/// gets an archive's bytes through its pipe. Messages to the child are <i>orders</i>, and messages from it are <i>reports</i>. This class
/// sends the order <c>Open</c> (list an archive) or <c>Read</c> (unpack part of a file). The child then reports <c>Needs</c> any number of
/// times, and gets a <c>Block</c> of the archive each time. Finally it reports the result.</para>
/// <para>Only one such exchange can be in progress, so an instance is not thread-safe. All archives of an instance count towards the same
/// limits. <see cref="Dispose"/> returns a healthy process to a pool, and the next instance that takes the process resets it.</para>
/// </remarks>
internal sealed class SandboxedArchives(ArchiveLimits limits, CancellationToken cancel = default) : IDisposable
{
    // Some callers need only a file's first bytes. So the first part that is fetched is small, and later parts grow with the offset.
    private const int PartBytesMin = 32 * 1024;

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
        // The files listed below can't seek, so OpenArchive copies a nested archive into memory. Serving a block of it therefore never
        // needs a second exchange in the middle of the first.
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

    // Runs one exchange, and turns an error that the child reports into an exception.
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
        _process.AwaitStart(cancel);
        _waiter = new ReportWaiter<UnpackerReport>(_process, ProcessLimits);
        _process.Send(new UnpackerOrder(0) { IsReset = true });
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
        _ => throw new GraderException("the process that unpacks archives got no processor time; the machine may be overloaded"),
    };

    // Decides who is to blame for the child's death. An InputException blames the submission, and a GraderException blames the machine.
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
