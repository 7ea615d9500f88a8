using System.Diagnostics;
using System.Runtime.ExceptionServices;

namespace Labs.Runtime;

/// <summary>Detects a turn that blocks the event loop for too long.</summary>
/// <remarks>It counts its own checks instead of reading a clock, so time in which the whole process was suspended doesn't count.</remarks>
internal sealed class Watchdog : IDisposable
{
    private const int ChecksMax = 10;

    // An abort usually takes effect immediately, but on a busy machine it can take longer.
    private static readonly TimeSpan AbortTime = TimeSpan.FromSeconds(5);

    private readonly int _abortChecks;
    private readonly EventLoop _loop;
    private readonly Timer _timer;
    private readonly CancellationTokenSource _abort = new();
    private long _turn;
    private int _checks;

    public Watchdog(EventLoop loop, TimeSpan turnTimeMax)
    {
        _loop = loop;
        var interval = turnTimeMax / ChecksMax;
        _abortChecks = (int)(AbortTime / interval);
        _timer = new Timer(_ => Check(), null, interval, interval);
    }

    /// <summary>The token that is cancelled when a turn has taken too long.</summary>
    public CancellationToken Abort => _abort.Token;

    public bool HasAborted => _abort.IsCancellationRequested;

    /// <summary>The stack of the thread when it was aborted.</summary>
    public string? Stack { get; private set; }

    public void Dispose()
    {
        AppDomain.CurrentDomain.FirstChanceException -= KeepStack;
        _timer.Dispose();
        _abort.Dispose();
    }

    private void KeepStack(object? sender, FirstChanceExceptionEventArgs thrown)
    {
        if (thrown.Exception is ThreadAbortException && _loop.IsCurrent)
            Stack ??= new StackTrace(1, fNeedFileInfo: true).ToString();
    }

    private void Check()
    {
        if (_loop.Turns != _turn || _loop.Current is not { } node)
        {
            (_turn, _checks) = (_loop.Turns, 0);
            return;
        }

        _checks++;
        if (_checks == ChecksMax)
        {
            // An async method catches the abort, and the exception that reaches the event loop no longer has the stack.
            AppDomain.CurrentDomain.FirstChanceException += KeepStack;
            _ = _abort.CancelAsync();
        }

        // Code that sleeps or waits can't be aborted, so its stack stays unknown.
        if (_checks == ChecksMax + _abortChecks)
        {
            node.Host.Fail(new NodeFailure(node.Address, $"{node.Address} hangs: its code waits without await, or sleeps.", ""));
            node.Host.Close();
        }
    }
}
