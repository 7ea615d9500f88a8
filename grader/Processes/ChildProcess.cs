using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.IO.Pipes;
using System.Security.Cryptography;
using ThreadState = System.Diagnostics.ThreadState;

namespace Labs.Grader.Processes;

/// <summary>The grader's handle on a child process that deals with untrusted code, and can be limited and killed without harm to the
/// grader.</summary>
/// <remarks>
/// <para>The child is the grader's own executable, started with a hidden subcommand (<see cref="ChildKind"/>). The grader sends it
/// <i>orders</i> through one pipe, and a background thread queues the <i>reports</i> that come back through another.
/// <see cref="ChildSide"/> holds the child's ends of the pipes.</para>
/// <para>At startup, the child enters as much of the sandbox as the system offers, reads a random key from the grader, and confirms with a
/// single byte. After that, both pipes carry only JSON messages, which <see cref="FrameStream"/> prefixes with the key and checks on
/// arrival.</para>
/// <para>Nothing that a submission prints, or simply writes to a pipe, may ever be mistaken for a report. That is why console output is
/// collected separately, every message must carry the key, and no further report is read after an invalid one.</para>
/// </remarks>
internal sealed class ChildProcess<TReport> : IDisposable
    where TReport : class
{
    // Very generous, since a start normally takes less than a second.
    private static readonly TimeSpan StartTimeMax = TimeSpan.FromMinutes(5);

    private readonly AnonymousPipeServerStream _orderPipe;
    private readonly AnonymousPipeServerStream _reportPipe;
    private readonly BlockingCollection<TReport> _reportQueue = [];

    // Completes with true when the child confirms its start, and with false if the confirmation fails to arrive.
    private readonly TaskCompletionSource<bool> _startReported = new();

    private readonly FrameStream _outgoing;
    private readonly Process _process;
    private readonly ProcessOutput _output;

    /// <summary>Launches a child process, without waiting for it to confirm its start.</summary>
    /// <param name="memory">The heap's size limit, in bytes.</param>
    /// <exception cref="GraderException">The system refuses to start it.</exception>
    public ChildProcess(ChildKind kind, long memory)
    {
        (_process, _orderPipe, _reportPipe) = ChildStart.Start(kind, memory);
        // Reads both streams in the background, and keeps only the beginning of the output.
        _output = new ProcessOutput(_process.StandardOutput, _process.StandardError);
        byte[] key = RandomNumberGenerator.GetBytes(FrameStream.KeyLength);
        _outgoing = new FrameStream(_orderPipe, key, kind.Json);
        new Thread(() => Receive(new FrameStream(_reportPipe, key, kind.Json))) { IsBackground = true, Name = "worker reports" }.Start();
        IgnoreBrokenPipe(() => _orderPipe.Write(key));
    }

    /// <summary>Whether the process has confirmed that it is in its sandbox and ready for orders.</summary>
    public bool HasStarted => _startReported.Task is { IsCompleted: true, Result: true };

    /// <summary>Whether all reports have been taken and no more will come, because the pipe closed or carried an invalid report.</summary>
    public bool HasClosed => _reportQueue.IsCompleted;

    public int Id => _process.Id;

    /// <summary>The console output so far.</summary>
    public string Output => _output.ToString();

    /// <summary>The processor time so far; after the process has ended, the last known value.</summary>
    public TimeSpan ProcessorTime
    {
        get
        {
            try
            {
                _process.Refresh();
                field = _process.TotalProcessorTime;
            }
            catch (Exception error) when (MeansProcessEnded(error))
            {
                // Keep the last known value.
            }

            return field;
        }
    }

    /// <summary>Whether any thread of the process is runnable, in the scheduler's sense.</summary>
    /// <remarks>On a busy machine, this distinguishes a process that is waiting for a free processor from a process that is
    /// blocked.</remarks>
    public bool IsRunnable
    {
        get
        {
            try
            {
                _process.Refresh();
                return _process.Threads.Cast<ProcessThread>().Any(thread => thread.ThreadState is ThreadState.Running or ThreadState.Ready);
            }
            catch (Exception error) when (MeansProcessEnded(error))
            {
                return false;
            }
        }
    }

    /// <summary>Waits until the process has started or died, so that callers can keep its startup out of a submission's time
    /// limits.</summary>
    /// <exception cref="GraderException">The process hangs during startup.</exception>
    public void AwaitStart(CancellationToken cancel)
    {
        if (!_startReported.Task.Wait(StartTimeMax, cancel))
            throw new GraderException($"a process of the grader has not started after {StartTimeMax.TotalMinutes} minutes; the machine may be overloaded\n{Output}".Trim());
    }

    /// <summary>Sends an order.</summary>
    /// <remarks>There is no lock, so only one thread may send at a time. If the process has died, the order is dropped, and
    /// <see cref="HasClosed"/> later shows the death.</remarks>
    public void Send<T>(T message) => IgnoreBrokenPipe(() => _outgoing.Write(message));

    /// <summary>Waits for the next report. Returns false if the wall-clock limit expires first, or if <see cref="HasClosed"/>.</summary>
    public bool TryTake([NotNullWhen(true)] out TReport? report, TimeSpan limit, CancellationToken cancel) =>
        _reportQueue.TryTake(out report, (int)limit.TotalMilliseconds, cancel);

    /// <summary>Pauses, resumes or kills the process, by applying the given method of <see cref="ProcessSignal"/>.</summary>
    public void Signal(Action<Process> signal) => signal(_process);

    /// <summary>Kills the process, along with its process group if it leads one, and waits for it to exit.</summary>
    /// <returns>The process's exit status.</returns>
    public int Kill()
    {
        // The end of the reports usually means that the process is already exiting. Give it time to finish, because its own exit status
        // shows why it died, and a kill would hide that.
        if (_reportQueue.IsCompleted && _process.WaitForExit(TimeSpan.FromSeconds(10))) return _process.ExitCode;
        if (!_process.HasExited) ProcessSignal.Kill(_process);
        _process.WaitForExit();
        return _process.ExitCode;
    }

    /// <summary>Collects the exit status and the output, from which <see cref="ChildDeath"/> decides whether to blame the
    /// submission.</summary>
    /// <remarks>Call it once <see cref="HasClosed"/> is true. It kills the process if that is still alive.</remarks>
    public ChildDeath Reap()
    {
        int status = Kill();
        _output.WaitForEnd();
        return new ChildDeath(status, Output) { HasStarted = HasStarted };
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        // A child exits when its order pipe closes. Kill doesn't rely on that, and returns only once the child is gone.
        _orderPipe.Dispose();
        Kill();
        _reportPipe.Dispose();
        _process.Dispose();
    }

    // .NET throws InvalidOperationException if the process has exited, and Win32Exception if it disappears while being inspected.
    private static bool MeansProcessEnded(Exception error) => error is InvalidOperationException or Win32Exception;

    // Writing to a dead child fails. That can be ignored, because the death also closes the pipe for reports.
    private static void IgnoreBrokenPipe(Action write)
    {
        try
        {
            write();
        }
        catch (IOException)
        {
        }
    }

    private void Receive(FrameStream incoming)
    {
        try
        {
            // ReadByte returns -1 if the child dies during startup. The loop below then ends at once, too.
            _startReported.SetResult(_reportPipe.ReadByte() == ChildSide.Started);
            while (incoming.Read<TReport>() is { } report)
                _reportQueue.Add(report);
        }
        catch (Exception error) when (error is InvalidDataException or IOException or ObjectDisposedException)
        {
            // Either the pipe is gone, or a report is invalid, in which case nothing else from this process can be trusted.
        }
        finally
        {
            _reportQueue.CompleteAdding();
            _startReported.TrySetResult(false);
        }
    }
}
