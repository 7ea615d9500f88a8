using System.IO.Compression;
using System.Text;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Grader.Updating;

namespace Labs.Grader.Authoring;

/// <summary>Puts the instructor's seed secret into the autograders for Gradescope, and keeps it from being forgotten or leaked.</summary>
/// <remarks>
/// <para>An autograder derives its seeds from the secret, so that students can't tune a solution to the graded trials. Without a secret, it
/// uses the seeds that students know.</para>
/// <para>Autograders are rebuilt for each update of the course, and omitting <c>--seed-secret</c> once would bring those public seeds back.
/// So the path of the secret is saved in a folder that Git ignores, and later builds reuse it.</para>
/// <para>Call <see cref="ThrowIfLeaked"/> and <see cref="Prepare"/> before writing any output.</para>
/// </remarks>
internal sealed class AutograderSecret
{
    // The secret's file name inside an autograder. The autograder's script run_autograder looks for this name.
    private const string NameInAutograder = "seed-secret";

    // The file in which the path of the secret is saved between builds.
    private readonly UserPath _savedPathFile;

    // The file that holds the secret; null if the course uses none.
    private readonly UserPath? _secretFile;

    /// <param name="given">The file named by <c>--seed-secret</c>; null to use the path that an earlier build saved, if any.</param>
    public AutograderSecret(LabCatalog catalog, UserPath? given)
    {
        _savedPathFile = Path.Combine(catalog.Root, HandoutPath.LocalFolder, "gradescope-secret.txt");
        _secretFile = given
            ?? (File.Exists(_savedPathFile) ? Path.GetFullPath(InputFile.ReadText(_savedPathFile).Trim(), catalog.Root) : null);
    }

    /// <summary>Says which seeds the autograders use.</summary>
    public string Description => _secretFile is null
        ? "It uses the seeds that students know. For secret seeds, add --seed-secret FILE."
        : $"It derives its seeds from {_secretFile}, and contains that secret, so keep it from students.";

    /// <summary>The files to add to each autograder: the secret, or none.</summary>
    public SourceFile[] Files => _secretFile is null ? [] : [new SourceFile(NameInAutograder, InputFile.Read(_secretFile))];

    /// <summary>Validates the secret and saves its path for the next build.</summary>
    /// <param name="archives">The paths to which the autograders' zip archives will be written. Earlier builds may still be there.</param>
    /// <exception cref="InputException">The secret is missing or invalid, or an archive with a secret would be replaced by an archive
    /// without.</exception>
    public void Prepare(IEnumerable<UserPath> archives)
    {
        if (_secretFile is null)
        {
            if (archives.FirstOrDefault(ContainsSecret) is not { } archive) return;
            throw new InputException($"{archive} has a {NameInAutograder}, which the new autograder would lack; add --seed-secret FILE, or delete the archive to use the seeds that students know");
        }

        if (!File.Exists(_secretFile) && File.Exists(_savedPathFile))
            throw new InputException($"the course's autograders use secret seeds, but {_secretFile} doesn't exist; name the secret with --seed-secret FILE, or delete {_savedPathFile} to use the seeds that students know");

        // Read throws if the file is missing or is not a valid secret. Its result is unused, so the name of the lab is irrelevant.
        _ = SeedSecret.Read(_secretFile, lab: "");
        OutputFile.CreateFolder(_savedPathFile.Change(file => Path.GetDirectoryName(file)!));
        OutputFile.Write(_savedPathFile, Encoding.UTF8.GetBytes(_secretFile.Full));
    }

    /// <summary>Checks that the secret doesn't reach students, as it would if the instructor kept it in a lab's folder.</summary>
    /// <param name="students">The folder to which the students' repository will be written.</param>
    /// <param name="files">The files of that repository.</param>
    /// <param name="bundles">The folder to which the autograders will be written; null if none are being built.</param>
    /// <exception cref="InputException">Students would get the secret.</exception>
    public void ThrowIfLeaked(UserPath students, IReadOnlyList<SourceFile> files, UserPath? bundles)
    {
        if (_secretFile is null || !File.Exists(_secretFile)) return;
        byte[] secret = InputFile.Read(_secretFile);
        if (files.FirstOrDefault(file => file.Content.AsSpan().SequenceEqual(secret)) is { } copy)
            throw new InputException($"students would get the secret of the seeds as {copy.Path}; move that file out of the course");

        // Each autograder contains the secret, so it must not be written inside the students' repository. The relative path of a folder
        // outside starts with "..", or is absolute if the folder is on another drive.
        if (bundles?.RelativeTo(students) is { } relative && relative.Split('/', '\\')[0] != ".." && !Path.IsPathRooted(relative))
            throw new InputException($"students would get the secret of the seeds, because {bundles} is in {students}; name another folder with --gradescope");
    }

    private static bool ContainsSecret(UserPath archive)
    {
        try
        {
            using var zip = ZipFile.OpenRead(archive);
            return zip.GetEntry(NameInAutograder) is not null;
        }
        catch (Exception error) when (error is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            // There is no earlier archive, or none that Gradescope could have used.
            return false;
        }
    }
}
