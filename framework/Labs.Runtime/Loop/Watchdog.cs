using System.Diagnostics;
using System.Runtime.ExceptionServices;

namespace Labs.Runtime;

/// <summary>Turns an endless loop in a student's code into a failure with a stack trace, instead of a process that silently
/// hangs.</summary>
/// <remarks>
/// <para>A timer on another thread checks regularly whether the event loop is still in the same <i>turn</i> (a node's code between two
/// <c>await</c>s). When the turn exceeds its time limit, the watchdog aborts the loop's thread, and the loop reports the failure. If the
/// turn still hasn't ended after a grace period, the watchdog itself reports a failure and shuts down all nodes of the process.</para>
/// <para>Time is measured by counting checks and not by reading a clock, so time in which the whole process was suspended doesn't
/// count.</para>
/// </remarks>
internal sealed class Watchdog : IDisposable
{
    // The number of checks into which a turn's time limit is divided. More checks make the moment of the abort more precise.
    private const int ChecksUntilAbort = 10;

    // An abort usually takes effect immediately, but on a busy machine it can take longer.
    private static readonly TimeSpan AbortGraceTime = TimeSpan.FromSeconds(5);

    private readonly int _graceChecks;
    private readonly EventLoop _loop;
    private readonly Timer _timer;
    private readonly CancellationTokenSource _abort = new();
    private long _lastSeenTurn;
    private int _checksInSameTurn;

    public Watchdog(EventLoop loop, TimeSpan turnTimeMax)
    {
        _loop = loop;
        var interval = turnTimeMax / ChecksUntilAbort;
        _graceChecks = (int)(AbortGraceTime / interval);
        _timer = new Timer(_ => Check(), null, interval, interval);
    }

    /// <summary>The token that is cancelled when a turn has taken too long.</summary>
    /// <remarks>The loop runs inside <c>ControlledExecution.Run</c> with this token, so cancelling it throws a
    /// <see cref="ThreadAbortException"/> on the loop's thread. The loop never runs again after that.</remarks>
    public CancellationToken AbortToken => _abort.Token;

    public bool IsAbortRequested => _abort.IsCancellationRequested;

    /// <summary>The stack of the loop's thread at the moment of the abort; <see langword="null"/> if no abort has taken effect.</summary>
    public string? Stack { get; private set; }

    public void Dispose()
    {
        AppDomain.CurrentDomain.FirstChanceException -= CaptureAbortStack;
        _timer.Dispose();
        _abort.Dispose();
    }

    // .NET calls this for every exception in the process, on the throwing thread, before any catch block runs.
    private void CaptureAbortStack(object? sender, FirstChanceExceptionEventArgs thrown)
    {
        if (thrown.Exception is ThreadAbortException && _loop.IsOnLoopThread)
            Stack ??= new StackTrace(skipFrames: 1, fNeedFileInfo: true).ToString();
    }

    private void Check()
    {
        // Start counting again if another turn has begun (Turns counts them), or if the loop is not running a node's code.
        if (_loop.Turns != _lastSeenTurn || _loop.CurrentNode is not { } node)
        {
            (_lastSeenTurn, _checksInSameTurn) = (_loop.Turns, 0);
            return;
        }

        _checksInSameTurn++;
        if (_checksInSameTurn == ChecksUntilAbort)
        {
            // Capture the stack at the moment the abort is thrown. An async method catches the abort, and the exception that later reaches
            // the event loop no longer has that stack.
            AppDomain.CurrentDomain.FirstChanceException += CaptureAbortStack;
            // CancelAsync performs the abort on another thread, so this check doesn't wait for it.
            _ = _abort.CancelAsync();
        }

        // The abort had no effect, because code that sleeps or waits can't be aborted. Its stack stays unknown. Fail only records the
        // failure and asks the loop to stop. The stuck loop can't call Close, which publishes the failure, so call it here.
        if (_checksInSameTurn == ChecksUntilAbort + _graceChecks)
        {
            node.Host.Fail(new NodeFailure(node.Address, $"{node.Address} hangs: its code waits without await, or sleeps.", Details: ""));
            node.Host.Close();
        }
    }
}
