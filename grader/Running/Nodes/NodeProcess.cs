using Labs.Grader.Processes;
using Labs.Reporting;
using Labs.Runtime;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Running;

/// <summary>The handle through which <c>labs run</c> controls one sandboxed child process, which runs a server, all clients, or a node of a
/// batch job.</summary>
/// <remarks>
/// <para>The properties hold what is known about the process from its reports. A restarted server gets a new instance.</para>
/// <para>Reports arrive on a background thread, and this class has no lock. So the owner's callback must take the owner's lock, and then
/// pass the report to <see cref="ApplyReport"/>. Reports can still arrive after <see cref="Kill"/>.</para>
/// </remarks>
internal sealed class NodeProcess : IDisposable
{
    private const int StackFramesMax = 6;

    // The limit of the process's heap, in bytes. It is large because a student's server keeps all its data in memory.
    private const long Memory = 1024L * 1024 * 1024;

    // The child is the grader's own program, run with the subcommand NodeMain.Verb. The environment variable in Settings stops its idle
    // threads from spinning before they sleep. With several processes per core, spinning only takes time from the others.
    private static readonly ChildKind NodeKind =
        new(NodeMain.Verb, NodeJson.Default) { Settings = [("DOTNET_ThreadPool_UnfairSemaphoreSpinLimit", 0)] };

    private readonly ChildProcess<NodeReport> _process;

    /// <summary>Starts the process.</summary>
    /// <param name="received">Called for each report, and with null when the process has ended, on a separate thread.</param>
    public NodeProcess(NodeConfig config, Action<NodeProcess, NodeReport?> received)
    {
        CutOff = config.CutOff;
        // The sandbox grants access to the suite's files, the node's folder, and the ports of this run.
        var access = SandboxAccess.Reading(config.Suite.All()) with { Folder = config.Disk, Ports = [.. config.Ports.Values.Distinct()] };
        var kind = NodeKind with { Access = access };
        // Linux kills this child when the thread that started it ends. So ProcessStarter starts it from a thread that never ends.
        _process = ProcessStarter.Run(() => new ChildProcess<NodeReport>(kind, Memory));
        _process.Send(config);
        new Thread(() =>
        {
            // Without a timeout, TryTake returns false only when all reports have been taken and no more will come.
            while (_process.TryTake(out var report, Timeout.InfiniteTimeSpan, CancellationToken.None)) received(this, report);
            received(this, null);
        })
        { IsBackground = true, Name = "reports" }.Start();
    }

    /// <summary>Whether the process is running in its sandbox, which happens before it loads the submission.</summary>
    public bool HasStarted => _process.HasStarted;

    /// <summary>Whether the student's constructors have returned.</summary>
    public bool IsReady { get; private set; }

    /// <summary>For a batch job: whether the worker has ended, or the coordinator considers the job done.</summary>
    public bool HasEndedJob { get; private set; }

    public bool IsPaused { get; private set; }

    /// <summary>The addresses of the servers whose messages the process drops, as it has last confirmed.</summary>
    public IReadOnlyList<string> CutOff { get; private set; }

    /// <summary>The server's last reported status, such as that it is the leader; null before the first report.</summary>
    /// <remarks>The owner sets it, because <see cref="ApplyReport"/> does not.</remarks>
    public ServerStatus? Status { get; set; }

    /// <summary>The error that the process reported before it ended itself; null if there is none.</summary>
    public NodeFailure? Failure { get; private set; }

    public void Send(NodeOrder order) => _process.Send(order);

    /// <summary>Updates the properties from a report, and prints any output of the student's code in it.</summary>
    /// <param name="name">The process's name in messages, such as <c>server 1</c>.</param>
    public void ApplyReport(NodeReport report, string name, Action<string> print)
    {
        // Text from the submission is untrusted. PrintedLines.Safe here, and PlainText below, escape it for the terminal.
        if (report.Printed is { } text) print($"{name} prints: {PrintedLines.Safe(text)}");
        Failure = report.Failure ?? Failure;
        CutOff = report.CutOff ?? CutOff;
        IsReady |= report.IsReady;
        HasEndedJob |= report.HasEndedJob;
    }

    /// <summary>Explains why the process has ended unexpectedly, with the frames of the stack trace that are in the student's
    /// code.</summary>
    /// <remarks>Call it only after the last report, and before <see cref="Dispose"/>.</remarks>
    public NodeEnd Explain(string name)
    {
        // Reap collects the exit status and the console output, from which IsSubmissionFault is inferred. A process that has reported a
        // Failure then kills itself, so its exit status must be ignored.
        var death = _process.Reap();
        if (Failure is null && !death.IsSubmissionFault) return new NodeEnd(PlainText.Lines(death.Explain(name)), IsMachineFault: true);
        var (message, stack) = (Failure, death.Status) switch
        {
            ({ } failure, _) => (failure.Message, failure.Details),
            (_, ChildExit.Memory) => ($"it used more than {Memory / (1024 * 1024)} MB of memory", ""),
            _ => ($"its process died (exit status {death.Status})", death.Output),
        };
        // A reported message often starts with the node's address, such as "server/1", but the user knows the node as "server 1".
        string address = Failure?.Address ?? "";
        message = address.Length > 0 && message.StartsWith(address, StringComparison.Ordinal)
            ? address.Replace('/', ' ') + message[address.Length..]
            : $"{name} has ended: {message}";
        var frames = stack.Split('\n').Where(StudentFrames.IsStudentFrame).Take(StackFramesMax)
            .Select(frame => PlainText.Line(frame.Trim()));
        return new NodeEnd(string.Join("\n  ", [PlainText.Line(message), .. frames]), IsMachineFault: false);
    }

    /// <summary>Freezes the process until <see cref="Resume"/>, without notifying it.</summary>
    public void Pause()
    {
        _process.Signal(ProcessSignal.Pause);
        IsPaused = true;
    }

    public void Resume()
    {
        _process.Signal(ProcessSignal.Resume);
        IsPaused = false;
    }

    /// <summary>Kills the process like <c>kill -9</c>.</summary>
    public void Kill() => _process.Signal(ProcessSignal.Kill);

    /// <summary>Kills the process if it is still alive, and waits for it to exit.</summary>
    public void Dispose() => _process.Dispose();
}

/// <summary>Why a process has ended although <c>labs run</c> did not kill it.</summary>
/// <param name="IsMachineFault">Whether the machine is at fault rather than the submission, so that the run has no verdict.</param>
internal sealed record NodeEnd(string Reason, bool IsMachineFault);
