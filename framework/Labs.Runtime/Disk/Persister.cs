using System.Globalization;
using System.Text;
using Labs.Framework;
using Labs.Wire;

namespace Labs.Runtime;

/// <summary>Implements <see cref="IPersister"/>, the student's view of a node's disk, with real files but without blocking the
/// node.</summary>
/// <remarks>
/// <para>The disk holds one state, which is a record of the student's, and one snapshot, which is plain bytes. The interface promises that
/// a save is atomic, and durable when the call returns.</para>
/// <para>Here, a save only updates the memory and gets the next number. <see cref="Write"/> later hands the newest save to a background
/// thread. No other node can tell the difference, because the owner holds back each output until <see cref="LastConfirmed"/> has reached
/// the number of the last save before that output.</para>
/// </remarks>
internal sealed class Persister : IPersister
{
    // The format on disk is three byte arrays: the header "SIZE TYPE", the encoded state, and the snapshot. TYPE is the full name of the
    // state's type, and SIZE is the Size property. All three arrays are empty before the first save.
    private const int PartCount = 3;

    private readonly RealNode _owner;

    // Null if the node has no disk. Every save then counts as confirmed at once.
    private readonly DiskWriter? _writer;

    // The newest save; _state is null if nothing was ever saved. The writer's thread shares the arrays, so never change them in place.
    private SavedState? _state;
    private byte[] _snapshot = [];
    private long _lastSentToWriter;

    /// <param name="directory">The folder of its files; <see langword="null"/> to keep everything in memory.</param>
    /// <exception cref="HostException">The folder can't be used, or its files are damaged.</exception>
    public Persister(RealNode owner, string? directory)
    {
        _owner = owner;
        if (directory is null)
            return;
        try
        {
            Directory.CreateDirectory(directory);
            // Opening the file reads the saved arrays, and throws InvalidDataException if a confirmed save is lost.
            var file = new StateFile(new Folder(directory), PartCount);
            Restore(file.Parts);
            // Each confirmation wakes the event loop, so that it releases the output that was waiting for the save.
            _writer = new DiskWriter(file, confirmed: owner.Host.Loop.Wake, failed: error => owner.Host.Fail(new NodeFailure(
                owner.Address, $"{owner.Address} can't save its state in {directory}: {error.Message}", Details: "")));
        }
        catch (InvalidDataException error)
        {
            throw new HostException(
                $"The disk of {owner.Address} in {directory} is damaged. {error.Message} Without its saved state, a server " +
                "could break its promises to the others. Restore the file, or start all servers again with empty folders.",
                error);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or NotSupportedException)
        {
            throw new HostException($"The disk of {owner.Address} in {directory} can't be used: {error.Message}", error);
        }
    }

    public ReadOnlyMemory<byte> Snapshot => (byte[])_snapshot.Clone();

    /// <summary>The state's nominal size, which the labs limit, and which differs from the length of its encoding.</summary>
    public long Size => _state?.Size ?? 0;

    /// <summary>The number of the newest save, counted from 1 since this process started; 0 if there has been none.</summary>
    public long LastSave { get; private set; }

    /// <summary>The number of the last save that survives a crash.</summary>
    public long LastConfirmed => _writer?.LastConfirmed ?? LastSave;

    public T? Load<T>()
        where T : class => SavedState.Load<T>(_state);

    public void Save<T>(T state)
        where T : class => Save(state, _snapshot);

    public void Save<T>(T state, ReadOnlyMemory<byte> snapshot)
        where T : class => Save(state, snapshot.ToArray());

    /// <summary>Starts writing the newest save in the background, unless that has already been done.</summary>
    /// <remarks>The event loop calls this after each batch of node code, so several saves in a row cost only one write.</remarks>
    public void Write()
    {
        if (_writer is null || _lastSentToWriter == LastSave || _state is null)
            return;
        _lastSentToWriter = LastSave;
        _writer.Write(LastSave, [Encoding.UTF8.GetBytes($"{_state.Size} {_state.Type}"), _state.Bytes, _snapshot]);
    }

    /// <summary>Waits for the write in progress, and drops any later save, as a crash would.</summary>
    public void Close() => _writer?.Close();

    private void Save<T>(T state, byte[] snapshot)
        where T : class
    {
        // Stops all nodes of the process, and throws, unless the caller is the owner's own code on the event loop.
        _owner.CheckCaller();
        (_state, _snapshot) = (SavedState.Of(state), snapshot);
        LastSave++;
    }

    private void Restore(IReadOnlyList<byte[]> parts)
    {
        string[] header = Encoding.UTF8.GetString(parts[0]).Split(' ', 2);
        if (header.Length == 2)
            _state = new SavedState(Bytes: parts[1], Type: header[1], Size: long.Parse(header[0], CultureInfo.InvariantCulture));
        _snapshot = parts[2];
    }
}
