namespace Labs.Runtime;

/// <summary>Writes a node's saved state to the disk on a background thread, so that the node keeps running during the slow flush.</summary>
/// <remarks>Saves have increasing numbers, and each contains the complete state. A save is <i>confirmed</i> once it is on the disk. Only
/// the newest waiting save needs to be written, and confirming that save also confirms all earlier ones (group commit).</remarks>
internal sealed class DiskWriter
{
    private readonly object _gate = new();
    private readonly StateFile _file;
    private readonly Action _onConfirmed;
    private readonly Action<Exception> _onFailed;
    private readonly Thread _thread;
    private (long Save, byte[][] Parts)? _next;
    private long _lastConfirmed;
    private bool _isStopped;

    /// <param name="file">The writer takes ownership of this file, and disposes it when the thread ends.</param>
    /// <param name="confirmed">Called on the writer's thread each time <see cref="LastConfirmed"/> advances.</param>
    /// <param name="failed">Called on the writer's thread if a write fails. After that, nothing is written or confirmed.</param>
    public DiskWriter(StateFile file, Action confirmed, Action<Exception> failed)
    {
        (_file, _onConfirmed, _onFailed) = (file, confirmed, failed);
        _thread = new Thread(Run) { IsBackground = true, Name = "disk" };
        _thread.Start();
    }

    /// <summary>The number of the last save that is on the disk.</summary>
    public long LastConfirmed => Volatile.Read(ref _lastConfirmed);

    /// <summary>Hands a save to the writer's thread, replacing any earlier save that is still waiting.</summary>
    /// <param name="save">The save's number.</param>
    /// <param name="parts">The complete state. The arrays are not copied, so they must never be changed afterwards.</param>
    public void Write(long save, byte[][] parts)
    {
        lock (_gate)
        {
            _next = (save, parts);
            Monitor.Pulse(_gate);
        }
    }

    /// <summary>Waits for the write in progress, and closes the file. A save that is still waiting is dropped, as in a crash.</summary>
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
            while (WaitForPending() is var (save, parts))
            {
                // The file's Write replaces the whole state atomically, and returns only after the flush.
                _file.Write(parts);
                Volatile.Write(ref _lastConfirmed, save);
                _onConfirmed();
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            _onFailed(error);
        }
        finally
        {
            _file.Dispose();
        }
    }

    // Blocks until there is a save to write. Returns null once the writer is stopped.
    private (long Save, byte[][] Parts)? WaitForPending()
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
