namespace Labs.Grader.Submissions;

/// <summary>Recognizes files that may hold a student's work in a format that the grader doesn't read, such as a Git bundle or a shortcut,
/// so that a message can give specific advice instead of just saying that there are no sources.</summary>
internal static class UnsupportedFormats
{
    private const string SubmitFilesAdvice = "submit the files themselves, or a zip archive of them";

    /// <summary>Says what an unsupported file is and what to do about it; null if the file is none of the recognized kinds.</summary>
    /// <remarks>The text must begin with the file's path, because a caller may prepend the path of the enclosing archive.</remarks>
    public static string? Describe(SourceEntry file)
    {
        string name = Path.GetFileName(file.Path).ToLowerInvariant();
        if (file.IsLink || file.Path.Split('/').Any(part => part.StartsWith('.'))) return null;
        // Every Git repository has a file HEAD. Hidden folders such as '.git' were excluded above, so this suggests a bare repository.
        if (Path.GetFileName(file.Path) == "HEAD")
            return $"{file.Path} belongs to a Git repository without checked-out files; clone it";
        return Path.GetExtension(name) switch
        {
            ".bundle" => $"{file.Path} is a Git bundle; clone it",
            ".lnk" or ".url" or ".webloc" or ".desktop" => $"{file.Path} is a shortcut; {SubmitFilesAdvice}",
            ".patch" or ".diff" => $"{file.Path} is a patch; {SubmitFilesAdvice}",
            ".zst" or ".lz" or ".lz4" or ".lzma" or ".zipx" or ".dmg" or ".iso" or ".001" or ".z01" =>
                $"{file.Path} is an archive in a format that is not read; submit a zip archive",
            // For example, 'Raft.cs.txt'.
            not ".cs" when name.Contains(".cs.", StringComparison.Ordinal) => $"{file.Path} is a C# file with another extension; rename it",
            // For example, 'lab' or 'lab.zip.txt'. The content alone can't tell, because documents such as '.docx' are zip archives, too.
            var extension when (extension.Length == 0 || name.Contains(".zip", StringComparison.Ordinal)) && !Archive.IsArchive(name)
                && IsZip(file) =>
                $"{file.Path} is a zip archive without the extension .zip; rename it",
            _ => null,
        };
    }

    private static bool IsZip(SourceEntry file)
    {
        // The zip signature has 4 bytes. This also excludes pipes and devices, which have no size. Opening one might block forever.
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
