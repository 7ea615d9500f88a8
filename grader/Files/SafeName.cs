namespace Labs.Grader.Files;

/// <summary>Turns untrusted text, such as a student's login or a path in an archive, into names that are safe to use in the file
/// system.</summary>
/// <remarks>Different inputs can give the same result, so a caller that needs unique names must check for collisions.</remarks>
internal static class SafeName
{
    private const int LengthMax = 60;

    /// <summary>Returns a short file name that is valid on every system and can't escape from its folder.</summary>
    public static string Of(string name)
    {
        string safe = string.Concat(
            name.TakeLast(LengthMax)
                .Select(character => char.IsLetterOrDigit(character) || "-_.@+".Contains(character) ? character : '_'));
        // A leading dot would hide the file, Windows drops trailing dots, and "." and ".." refer to folders.
        return safe.Trim('.') == safe && !IsEmptyOrReserved(safe) ? safe : $"_{safe.TrimEnd('.')}";
    }

    /// <summary>Returns a relative path that can't escape from its folder, and has only characters that are valid on every
    /// system.</summary>
    /// <remarks>This changes as little as possible, so that the files keep distinct names and their sort order. Unlike <see cref="Of"/>, it
    /// therefore leaves long names and Windows' reserved names alone.</remarks>
    public static string OfPath(string path) => string.Join('/', path.Split('/', StringSplitOptions.RemoveEmptyEntries)
        .Select(name => name is "." or ".." ? "_" : string.Concat(name.Select(character => IsPortable(character) ? character : '_'))));

    private static bool IsPortable(char character) =>
        !char.IsControl(character) && !"<>:\"|?*\\".Contains(character, StringComparison.Ordinal);

    // Windows reserves these names for devices, even with an extension, as in "nul.txt".
    private static bool IsEmptyOrReserved(string name) => name.Split('.')[0].ToUpperInvariant()
        is "" or "CON" or "PRN" or "AUX" or "NUL" or ['C', 'O', 'M', >= '0' and <= '9'] or ['L', 'P', 'T', >= '0' and <= '9'];
}
