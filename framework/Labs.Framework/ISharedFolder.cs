namespace Labs.Framework;

/// <summary>A folder of text files that several nodes share, as on a network drive.</summary>
/// <remarks>
/// <para>
/// Only some labs have one; they pass it to your constructors. The files survive every crash, and a node that is cut off from all others
/// still reaches them.
/// </para>
/// <para>
/// A write is not atomic. Others can see a file while only its first lines are there, and if the writer crashes, the file stays
/// incomplete. A rename is atomic: others see either the old file or the new one.
/// </para>
/// <para>
/// Names are case-sensitive and have at most 200 characters. They can't begin with a dot, and can't contain slashes, backslashes, colons
/// or control characters. Any other name causes an <see cref="ArgumentException"/>.
/// </para>
/// </remarks>
public interface ISharedFolder
{
    /// <summary>Lists the files whose names begin with the given text.</summary>
    /// <param name="prefix">The beginning of the names; the empty string for all files.</param>
    /// <returns>The names in ordinal order.</returns>
    Task<IReadOnlyList<string>> ListAsync(string prefix);

    /// <summary>Reads a file.</summary>
    /// <returns>The whole text, or <see langword="null"/> if there is no such file.</returns>
    Task<string?> ReadAsync(string name);

    /// <summary>Writes a file, replacing any existing file with this name. Not atomic.</summary>
    /// <param name="text">The whole new text.</param>
    Task WriteAsync(string name, string text);

    /// <summary>Renames a file, replacing any existing file with the new name. Atomic.</summary>
    /// <param name="name">The current name.</param>
    /// <exception cref="ArgumentException">There is no file with the current name.</exception>
    Task RenameAsync(string name, string newName);
}
