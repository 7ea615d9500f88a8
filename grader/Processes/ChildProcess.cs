using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.IO.Pipes;
using System.Security.Cryptography;
using ThreadState = System.Diagnostics.ThreadState;

namespace Labs.Grader.Processes;

/// <summary>A child process of the grader, which receives messages on one pipe and answers with reports on another.</summary>
/// <remarks>
/// <para>The grader handles untrusted code in such processes, so that it can limit and kill them. A child is the grader's own program,
/// started with a hidden command (<see cref="ChildKind"/>). <see cref="ChildSide"/> is its end of the pipes. Before it reads a message, it
/// enters as much of a sandbox as the system offers, which needs no privileges (<see cref="ProcessSandbox"/>).</para>
/// <para>A change must preserve this: nothing that a submission prints, or simply writes to a pipe, is taken for a report. So console
/// output is collected apart from the reports, and each message carries a random key (<see cref="FrameStream"/>). After a damaged report,
/// nothing more is read from that process.</para>
/// </remarks>
internal sealed class ChildProcess<TReport> : IDisposable
    where TReport : class
{
    // A start takes less than a second.
    private static readonly TimeSpan StartTimeMax = TimeSpan.FromMinutes(5);

    private readonly AnonymousPipeServerStream _orders;
    private readonly AnonymousPipeServerStream _reports;
    private readonly BlockingCollection<TReport> _received = [];
    private readonly TaskCompletionSource<bool> _start = new();
    private readonly FrameStream _outgoing;
    private readonly Process _process;
    private readonly ProcessOutput _output;

    /// <summary>Starts a child process.</summary>
    /// <param name="memory">The heap's size limit, in bytes.</param>
    /// <exception cref="GraderException">The system refuses to start it.</exception>
    public ChildProcess(ChildKind kind, long memory)
    {
        (_process, _orders, _reports) = ChildStart.Start(kind, memory);
        _output = new ProcessOutput(_process.StandardOutput, _process.StandardError);
        byte[] key = RandomNumberGenerator.GetBytes(FrameStream.KeyLength);
        _outgoing = new FrameStream(_orders, key, kind.Json);
        new Thread(() => Receive(new FrameStream(_reports, key, kind.Json))) { IsBackground = true, Name = "worker reports" }.Start();
        Try(() => _orders.Write(key));
    }

    /// <summary>Whether the process has reported that it runs in its sandbox, and waits for orders.</summary>
    public bool HasStarted => _start.Task is { IsCompleted: true, Result: true };

    /// <summary>Whether the process has closed its pipe, so that no more reports will come.</summary>
    public bool HasClosed => _received.IsCompleted;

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
            catch (Exception error) when (MeansEnded(error))
            {
                // The last value stays.
            }

            return field;
        }
    }

    /// <summary>Whether a thread of the process could run now.</summary>
    /// <remarks>On a busy machine it may still get no processor time.</remarks>
    public bool IsReady
    {
        get
        {
            try
            {
                _process.Refresh();
                return _process.Threads.Cast<ProcessThread>().Any(thread => thread.ThreadState is ThreadState.Running or ThreadState.Ready);
            }
            catch (Exception error) when (MeansEnded(error))
            {
                return false;
            }
        }
    }

    /// <summary>Waits until the process has started or died, so that its start counts towards no limit of a submission.</summary>
    /// <exception cref="GraderException">The process hangs.</exception>
    public void AwaitStart(CancellationToken cancel)
    {
        if (!_start.Task.Wait(StartTimeMax, cancel))
            throw new GraderException($"a process of the grader has not started after {StartTimeMax.TotalMinutes} minutes; the machine may be overloaded\n{Output}".Trim());
    }

    /// <summary>Sends a message.</summary>
    /// <remarks>If the process has died, the next wait for a report notices it.</remarks>
    public void Send<T>(T message) => Try(() => _outgoing.Write(message));

    /// <summary>Waits for a report, up to a limit of wall-clock time, and returns whether one has come.</summary>
    public bool TryTake([NotNullWhen(true)] out TReport? report, TimeSpan limit, CancellationToken cancel) =>
        _received.TryTake(out report, (int)limit.TotalMilliseconds, cancel);

    /// <summary>Applies a method of <see cref="ProcessSignal"/> to the process.</summary>
    public void Signal(Action<Process> signal) => signal(_process);

    /// <summary>Kills the process with the group that it leads, and waits for its end.</summary>
    /// <returns>The process's exit status.</returns>
    public int Kill()
    {
        // A process that ends itself closes its pipe first. Its exit status explains more than that of a kill.
        if (_received.IsCompleted && _process.WaitForExit(TimeSpan.FromSeconds(10))) return _process.ExitCode;
        if (!_process.HasExited) ProcessSignal.Kill(_process);
        _process.WaitForExit();
        return _process.ExitCode;
    }

    /// <summary>Finds out how a process ended that has closed its pipe.</summary>
    public ChildDeath Death()
    {
        int status = Kill();
        _output.WaitForEnd();
        return new ChildDeath(status, Output) { HasStarted = HasStarted };
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _orders.Dispose();
        Kill();
        _reports.Dispose();
        _process.Dispose();
    }

    // .NET throws the second kind if the process disappears while it is being read.
    private static bool MeansEnded(Exception error) => error is InvalidOperationException or Win32Exception;

    private static void Try(Action write)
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
            _start.SetResult(_reports.ReadByte() == ChildSide.Started);
            while (incoming.Read<TReport>() is { } report)
                _received.Add(report);
        }
        catch (Exception error) when (error is InvalidDataException or IOException or ObjectDisposedException)
        {
            // The report is damaged, so nothing else from this process can be trusted.
        }
        finally
        {
            _received.CompleteAdding();
            _start.TrySetResult(false);
        }
    }
}
