namespace Labs.Grader.Submissions;

/// <summary>Recognizes files that may have a student's work in a form that is not read, such as a Git bundle or a shortcut.</summary>
internal static class OtherForms
{
    private const string HandIn = "submit the files themselves, or a zip archive of them";

    /// <summary>Says what a file is and what to do, as a clause that begins with its path; null for any other file.</summary>
    public static string? Describe(SourceEntry file)
    {
        string name = Path.GetFileName(file.Path).ToLowerInvariant();
        if (file.IsLink || file.Path.Split('/').Any(part => part.StartsWith('.'))) return null;
        if (Path.GetFileName(file.Path) == "HEAD")
            return $"{file.Path} belongs to a Git repository without checked-out files; clone it";
        return Path.GetExtension(name) switch
        {
            ".bundle" => $"{file.Path} is a Git bundle; clone it",
            ".lnk" or ".url" or ".webloc" or ".desktop" => $"{file.Path} is a shortcut; {HandIn}",
            ".patch" or ".diff" => $"{file.Path} is a patch; {HandIn}",
            ".zst" or ".lz" or ".lz4" or ".lzma" or ".zipx" or ".dmg" or ".iso" or ".001" or ".z01" =>
                $"{file.Path} is an archive in a format that is not read; submit a zip archive",
            not ".cs" when name.Contains(".cs.", StringComparison.Ordinal) => $"{file.Path} is a C# file with another extension; rename it",
            var extension when (extension.Length == 0 || name.Contains(".zip", StringComparison.Ordinal)) && !Archive.IsArchive(name)
                && IsZip(file) =>
                $"{file.Path} is a zip archive without the extension .zip; rename it",
            _ => null,
        };
    }

    private static bool IsZip(SourceEntry file)
    {
        // A pipe or a device has no size, and opening it might block forever.
        if (file.Length < 4) return false;
        try
        {
            using var stream = file.Open();
            Span<byte> start = stackalloc byte[4];
            return stream.ReadAtLeast(start, start.Length, throwOnEndOfStream: false) == start.Length
                && start is [(byte)'P', (byte)'K', 3, 4];
        }
        catch (Exception error) when (error is InputException or IOException or InvalidDataException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
