namespace Labs.Grader.Files;

/// <summary>Makes names of files from a login or a student's path.</summary>
internal static class SafeName
{
    private const int LengthMax = 60;

    /// <summary>Returns a name that is valid on every disk, and doesn't lead out of its folder.</summary>
    public static string Of(string name)
    {
        string safe = string.Concat(
            name.TakeLast(LengthMax).Select(letter => char.IsLetterOrDigit(letter) || "-_.@+".Contains(letter) ? letter : '_'));
        return safe.Trim('.') == safe && !IsInvalid(safe) ? safe : $"_{safe.TrimEnd('.')}";
    }

    /// <summary>Returns a path from an archive whose characters are valid on every disk, and which doesn't lead out of its folder.
    /// All else stays, even a name that Windows reserves, so that files stay apart and in order.</summary>
    public static string OfPath(string path) => string.Join('/', path.Split('/', StringSplitOptions.RemoveEmptyEntries)
        .Select(name => name is "." or ".." ? "_" : string.Concat(name.Select(letter => IsPortable(letter) ? letter : '_'))));

    private static bool IsPortable(char letter) => !char.IsControl(letter) && !"<>:\"|?*\\".Contains(letter, StringComparison.Ordinal);

    // Windows reserves these names for devices.
    private static bool IsInvalid(string name) => name.Split('.')[0].ToUpperInvariant()
        is "" or "CON" or "PRN" or "AUX" or "NUL" or ['C', 'O', 'M', >= '0' and <= '9'] or ['L', 'P', 'T', >= '0' and <= '9'];
}
