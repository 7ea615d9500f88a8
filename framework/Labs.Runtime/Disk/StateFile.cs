using System.Buffers.Binary;
using System.Security.Cryptography;

namespace Labs.Runtime;

/// <summary>Stores a node's saved state, a fixed number of byte arrays, so that each write replaces all of them atomically despite
/// crashes.</summary>
/// <remarks>
/// <para>The file <c>state</c> is an append-only log. It begins with a line that names the format, and a random ID. A sequence of
/// <see cref="StateRecord"/>s follows: the first contains the whole arrays, and each later one only the changes. Each checksum is seeded
/// with the previous checksum, and the first with the ID, so a record is valid only at its own position in its own file.</para>
/// <para>The file is filled with zeros in advance, because a flush takes twice as long if the file has grown. When it is full, a new file
/// with a single record is written, flushed, and renamed over the old file.</para>
/// <para>An unreadable record at the end has one of two causes. If the power failed during the write, the loss is harmless, because the
/// node reveals nothing that depends on a record until the record is <i>confirmed</i> (completely flushed). But if a confirmed record was
/// damaged later, the node must not continue. The file <c>confirmed</c> tells the two cases apart: it holds the log's ID and the offset at
/// which the confirmed records end. That file is written after each flush of the log and never flushed itself, so after a power failure it
/// can be out of date, but never claims too much.</para>
/// </remarks>
internal sealed class StateFile : IDisposable
{
    private const string Name = "state";
    private const string TempName = "state.new";
    private const string ConfirmedName = "confirmed";
    private const int IdSize = sizeof(long);

    private readonly IFolder _folder;
    private readonly IStoredFile _confirmedFile;
    private readonly int _spareBytes;

    // Null until the first write. A process never appends to a file that it found at startup, but begins a new one.
    private IStoredFile? _stateFile;
    private byte[][] _parts;

    // The current log: its ID, its last record's checksum, the offset after that record (0 if there is no log), and its preallocated size.
    private long _id;
    private long _checksum;
    private long _end;
    private long _capacity;

    /// <summary>Opens the file and reads the latest arrays.</summary>
    /// <param name="folder">A folder that is used for nothing else.</param>
    /// <param name="partCount">The number of arrays.</param>
    /// <param name="spare">The bytes to preallocate for later records in each new file. If the first record is larger than this, its size
    /// is used instead.</param>
    /// <exception cref="InvalidDataException">Data that was confirmed is lost.</exception>
    /// <exception cref="NotSupportedException">The file has the format of a later release.</exception>
    public StateFile(IFolder folder, int partCount, int spare = 1 << 20)
    {
        (_folder, _spareBytes) = (folder, spare);
        _parts = Empty(partCount);
        if (folder.Read(Name) is { } file)
            Read(file);
        bool isConfirmed = CheckConfirmed();
        _confirmedFile = folder.Open(ConfirmedName);
        try
        {
            // After a failed flush or a killed process, the last record may exist only in the operating system's cache. The node is about
            // to rely on that record, so write the state again to make it durable.
            if (!isConfirmed)
                Write(_parts);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>The arrays that were written last; empty ones at first.</summary>
    public IReadOnlyList<byte[]> Parts => _parts;

    /// <summary>Replaces the arrays, and returns when the new ones are on the disk.</summary>
    public void Write(params byte[][] parts)
    {
        if (_stateFile is null || !TryAppend(_stateFile, parts))
            Replace(parts);
        _parts = parts;
        Span<byte> confirmed = stackalloc byte[IdSize + sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(confirmed, _id);
        BinaryPrimitives.WriteInt64LittleEndian(confirmed[IdSize..], _end);
        _confirmedFile.Write(0, confirmed);
    }

    public void Dispose()
    {
        _stateFile?.Dispose();
        _confirmedFile.Dispose();
    }

    private static byte[][] Empty(int count) => [.. Enumerable.Repeat(Array.Empty<byte>(), count)];

    // Replays the log up to the first record that is incomplete or damaged.
    private void Read(ReadOnlySpan<byte> file)
    {
        // LengthIn measures the line that names the format. It returns 0 if that line is damaged, or if the file is too old to have one.
        int firstRecordStart = StateHeader.LengthIn(file) + IdSize;
        if (file.Length >= firstRecordStart)
            _id = _checksum = BinaryPrimitives.ReadInt64LittleEndian(file[(firstRecordStart - IdSize)..]);
        _end = Math.Min(firstRecordStart, file.Length);
        // StateRecord.Read applies one record to _parts in place, advances _checksum, and returns the record's size. If there is no intact
        // record, it changes nothing and returns 0.
        while (StateRecord.Read(file[(int)_end..], _parts, ref _checksum) is > 0 and var size)
            _end += size;
        // The first record was flushed before the file got its name, so it must be complete.
        if (_end <= firstRecordStart)
            throw new InvalidDataException($"The file '{Name}' is damaged from its beginning.");
    }

    /// <summary>Compares the log that was just read with the file <c>confirmed</c>, and throws if confirmed data is lost.</summary>
    /// <returns>Whether all records that were read are known to be on the disk. This is also true for an empty folder.</returns>
    private bool CheckConfirmed()
    {
        if (_folder.Read(ConfirmedName) is not { Length: IdSize + sizeof(long) } confirmed)
            return _end == 0;
        long id = BinaryPrimitives.ReadInt64LittleEndian(confirmed);
        long end = BinaryPrimitives.ReadInt64LittleEndian(confirmed.AsSpan(IdSize));
        if (_end == 0)
            throw new InvalidDataException($"The file '{Name}' is missing.");
        // A different ID is no damage: the log was replaced, and the process or the power died before "confirmed" caught up.
        if (id == _id && end > _end)
            throw new InvalidDataException($"The file '{Name}' is damaged: {end} bytes were saved, but only the first {_end} can be read.");
        return (id, end) == (_id, _end);
    }

    // Returns false, and changes nothing, if the record doesn't fit into the preallocated space.
    private bool TryAppend(IStoredFile file, byte[][] parts)
    {
        long checksum = _checksum;
        var record = StateRecord.Make(before: _parts, after: parts, ref checksum);
        if (_end + record.Length > _capacity)
            return false;
        file.Write(_end, record);
        file.Flush();
        (_end, _checksum) = (_end + record.Length, checksum);
        return true;
    }

    // Starts a new log. The order of the steps matters: the content is flushed before the rename, and the folder after it, so that a crash
    // at any point leaves either the old log or the complete new one.
    private void Replace(byte[][] parts)
    {
        _stateFile?.Dispose();
        // Open doesn't truncate a file that an earlier crash left behind. Its old records are harmless, because they don't match the new
        // ID.
        _stateFile = _folder.Open(TempName);
        _id = _checksum = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(IdSize));
        var record = StateRecord.Make(before: Empty(parts.Length), after: parts, ref _checksum);
        var header = StateHeader.Current;
        _end = header.Length + IdSize + record.Length;
        byte[] content = new byte[_end + Math.Max(_spareBytes, record.Length)];
        header.CopyTo(content);
        BinaryPrimitives.WriteInt64LittleEndian(content.AsSpan(header.Length), _id);
        record.CopyTo(content.AsSpan(header.Length + IdSize));
        _capacity = content.Length;
        _stateFile.Write(0, content);
        _stateFile.Flush();
        // Windows can't rename an open file.
        _stateFile.Dispose();
        _folder.Rename(TempName, Name);
        _folder.Flush();
        _stateFile = _folder.Open(Name);
    }
}
