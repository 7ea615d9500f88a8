using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using System.Text;
using Labs.Grader.Processes;

namespace Labs.Grader.Submissions;

/// <summary>The archives of one submission, which a process in a sandbox unpacks. They share their limits.</summary>
/// <remarks>A damaged archive can fill the memory, or mislead the library that reads it. The process can't open a file of any submission:
/// it asks for the blocks of an archive through its pipe. So an order is a dialog: this class sends <c>Open</c> or <c>Read</c>; the process
/// (<see cref="UnpackerMain"/>) replies <c>Needs</c> any number of times, and gets a <c>Block</c> each time; then it sends the answer.
/// After <see cref="Dispose"/>, a healthy process waits for the next submission, which begins with a reset.</remarks>
internal sealed class SandboxedArchives(ArchiveLimits limits, CancellationToken cancel = default) : IDisposable
{
    // A file is fetched in growing parts, because some callers need only its first bytes.
    private const int PartBytesMin = 32 * 1024;

    private static readonly ChildKind Kind = new(UnpackerMain.Verb, UnpackerJson.Default);
    private static readonly ConcurrentBag<ChildProcess<UnpackerReport>> IdleProcesses = [];

    private readonly List<Stream> _archives = [];
    private ChildProcess<UnpackerReport>? _process;
    private ReportWaiter<UnpackerReport>? _waiter;
    private bool _isDisposed;

    // An error in the middle of an order loses the process and all its archives, so each later order repeats that error.
    private ExceptionDispatchInfo? _failure;

    /// <summary>The limits of the process for all archives together.</summary>
    public ProcessLimits ProcessLimits { get; init; } = ProcessLimits.Default;

    // A process keeps the memory limit with which it has started.
    private bool IsReusable => ProcessLimits == ProcessLimits.Default;

    /// <summary>Lists the files of an archive, which can be read until this object is disposed.</summary>
    /// <inheritdoc cref="Archive.Open(SourceEntry, ArchiveLimits, Encoding)"/>
    /// <exception cref="GraderException">The process has failed because of the machine.</exception>
    public IReadOnlyList<SourceEntry> Open(SourceEntry file, Encoding? names = null)
    {
        var (number, name) = (_archives.Count, Path.GetFileName(file.Path));
        _archives.Add(file.OpenArchive());
        var order = new UnpackerOrder(number) { Open = new(name, _archives[number].Length, limits, names?.CodePage) };
        return
        [
            .. Ask(name, order).Files.Select((listed, index) => new SourceEntry(
                listed.Path,
                listed.Length,
                listed.IsLink,
                () => new BlockStream(listed.Length, offset => (offset, Read(index, offset))) { IsSequential = true })),
        ];

        byte[] Read(int index, long offset) => Ask(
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
            var report = Await(process, name);
            if (report.Needs is not { } offset) return report;
            process.Send(new UnpackerOrder(order.Archive) { Block = BlockOf(_archives[order.Archive], offset) });
        }
    }

    private static byte[] BlockOf(Stream archive, long offset)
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

    private UnpackerReport Await(ChildProcess<UnpackerReport> process, string name) => _waiter!.Await(cancel) switch
    {
        (WaitEnd.Report, { } report) => report,
        (WaitEnd.Death, _) => throw ErrorOf(process.Death(), name),
        (WaitEnd.ProcessorLimit, _) => throw Refusal(name, $"takes more than {ProcessLimits.Processor.TotalSeconds:0.###} s of processor time"),
        _ => throw new GraderException("the process that unpacks archives got no processor time; the machine may be overloaded"),
    };

    private Exception ErrorOf(ChildDeath death, string name)
    {
        if (!death.IsOfSubmission) return new GraderException(death.Explain("the process that unpacks archives"));
        return death.Status == ChildExit.Memory
            ? Refusal(name, $"needs more than {ProcessLimits.Memory / ArchiveLimits.Megabyte} MB of memory")
            : Refusal(name, "ends in a crash");
    }

    private static InputException Refusal(string name, string why) =>
        new($"{name} is damaged or too large: unpacking it {why}; submit a plain zip archive of the lab's sources");
}
