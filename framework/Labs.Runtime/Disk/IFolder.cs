namespace Labs.Runtime;

/// <summary>The file operations that <see cref="StateFile"/> needs, whose changes are only sure to survive a power failure after a
/// flush.</summary>
/// <remarks>The interface exists so that tests can simulate a power failure, with an implementation that loses unflushed changes.</remarks>
internal interface IFolder
{
    /// <summary>Reads a whole file; <see langword="null"/> if there is none.</summary>
    byte[]? Read(string name);

    /// <summary>Opens a file for writing without truncating it; creates the file if it is missing.</summary>
    IStoredFile Open(string name);

    /// <summary>Renames a file, replacing any existing file with the new name.</summary>
    void Rename(string name, string newName);

    /// <summary>Makes sure that new files and names survive a power failure.</summary>
    /// <remarks>This doesn't flush the content of the files.</remarks>
    void Flush();
}

/// <summary>A file that is open for writing.</summary>
internal interface IStoredFile : IDisposable
{
    /// <summary>Writes bytes at a position; they survive a power failure only after a <see cref="Flush"/>.</summary>
    void Write(long position, ReadOnlySpan<byte> bytes);

    /// <summary>Waits until all written bytes are on the disk.</summary>
    void Flush();
}
