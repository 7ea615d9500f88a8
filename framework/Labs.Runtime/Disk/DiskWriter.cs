namespace Labs.Runtime;

/// <summary>Writes a node's disk on a separate thread, so that the node doesn't wait.</summary>
/// <remarks>One write covers all saves since the previous write.</remarks>
internal sealed class DiskWriter
{
    private readonly object _gate = new();
    private readonly StateFile _file;
    private readonly Action _confirmed;
    private readonly Action<Exception> _failed;
    private readonly Thread _thread;
    private (long Save, byte[][] Parts)? _next;
    private long _lastConfirmed;
    private bool _isStopped;

    /// <param name="failed">Called if a write fails. After that, nothing is written or confirmed.</param>
    public DiskWriter(StateFile file, Action confirmed, Action<Exception> failed)
    {
        (_file, _confirmed, _failed) = (file, confirmed, failed);
        _thread = new Thread(Run) { IsBackground = true, Name = "disk" };
        _thread.Start();
    }

    /// <summary>The number of the last save that is on the disk.</summary>
    public long LastConfirmed => Volatile.Read(ref _lastConfirmed);

    /// <summary>Queues arrays for the next write, instead of those that are still waiting.</summary>
    public void Write(long save, byte[][] parts)
    {
        lock (_gate)
        {
            _next = (save, parts);
            Monitor.Pulse(_gate);
        }
    }

    /// <summary>Waits for the current write, and closes the file.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isStopped = true;
            Monitor.Pulse(_gate);
        }

        if (Thread.CurrentThread != _thread)
            _thread.Join();
    }

    private void Run()
    {
        try
        {
            while (Take() is var (save, parts))
            {
                _file.Write(parts);
                Volatile.Write(ref _lastConfirmed, save);
                _confirmed();
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            _failed(error);
        }
        finally
        {
            _file.Dispose();
        }
    }

    private (long Save, byte[][] Parts)? Take()
    {
        lock (_gate)
        {
            while (_next is null && !_isStopped)
                Monitor.Wait(_gate);
            var next = _isStopped ? null : _next;
            _next = null;
            return next;
        }
    }
}
