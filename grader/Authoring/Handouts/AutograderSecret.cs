using System.IO.Compression;
using System.Text;
using Labs.Grader.Grading;
using Labs.Grader.Submissions;
using Labs.Grader.Updating;

namespace Labs.Grader.Authoring;

/// <summary>The secret from which Gradescope's autograders derive their seeds.</summary>
/// <remarks>An autograder is rebuilt for each update of the course. If the instructor then forgot the secret, it would grade with the seeds
/// that students know. So the course remembers the secret's path, in the folder that Git ignores.</remarks>
internal sealed class AutograderSecret
{
    // The script run_autograder looks for this name.
    private const string NameInBundle = "seed-secret";

    private readonly UserPath _record;
    private readonly UserPath? _path;

    /// <param name="given">The file that the command line names; null to use the remembered one, if there is one.</param>
    public AutograderSecret(LabCatalog catalog, UserPath? given)
    {
        _record = Path.Combine(catalog.Root, HandoutPath.LocalFolder, "gradescope-secret.txt");
        _path = given ?? (File.Exists(_record) ? Path.GetFullPath(InputFile.ReadText(_record).Trim(), catalog.Root) : null);
    }

    /// <summary>Says which seeds the autograders use.</summary>
    public string Description => _path is null
        ? "It uses the seeds that students know. For secret seeds, add --seed-secret FILE."
        : $"It derives its seeds from {_path}, and contains that secret, so keep it from students.";

    /// <summary>The files to add to each autograder: the secret, or none.</summary>
    public SourceFile[] Files => _path is null ? [] : [new SourceFile(NameInBundle, InputFile.Read(_path))];

    /// <summary>Checks the secret before any autograder is written, and remembers it for the next build.</summary>
    /// <param name="archives">The archives that will be written.</param>
    /// <exception cref="InputException">The secret is gone or too short, or an archive would lose the secret that it has.</exception>
    public void Prepare(IEnumerable<UserPath> archives)
    {
        if (_path is null)
        {
            if (archives.FirstOrDefault(HasSecret) is not { } archive) return;
            throw new InputException($"{archive} has a {NameInBundle}, which the new autograder would lack; add --seed-secret FILE, or delete the archive to use the seeds that students know");
        }

        if (!File.Exists(_path) && File.Exists(_record))
            throw new InputException($"the course's autograders use secret seeds, but {_path} doesn't exist; name the secret with --seed-secret FILE, or delete {_record} to use the seeds that students know");

        _ = SeedSecret.Read(_path, lab: "");
        OutputFile.CreateFolder(_record.Change(file => Path.GetDirectoryName(file)!));
        OutputFile.Write(_record, Encoding.UTF8.GetBytes(_path.Full));
    }

    /// <summary>Checks that the secret doesn't reach students, as it would if the instructor kept it in a lab's folder.</summary>
    /// <param name="students">The folder of the students' repository.</param>
    /// <param name="files">The files for that folder.</param>
    /// <param name="bundles">The folder for the autograders; null if there is none.</param>
    /// <exception cref="InputException">Students would get the secret.</exception>
    public void KeepFrom(UserPath students, IReadOnlyList<SourceFile> files, UserPath? bundles)
    {
        if (_path is null || !File.Exists(_path)) return;
        byte[] secret = InputFile.Read(_path);
        if (files.FirstOrDefault(file => file.Content.AsSpan().SequenceEqual(secret)) is { } copy)
            throw new InputException($"students would get the secret of the seeds as {copy.Path}; move that file out of the course");

        if (bundles?.RelativeTo(students) is { } inside && inside.Split('/', '\\')[0] != ".." && !Path.IsPathRooted(inside))
            throw new InputException($"students would get the secret of the seeds, because {bundles} is in {students}; name another folder with --gradescope");
    }

    private static bool HasSecret(UserPath archive)
    {
        try
        {
            using var zip = ZipFile.OpenRead(archive);
            return zip.GetEntry(NameInBundle) is not null;
        }
        catch (Exception error) when (error is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            // There is no earlier archive, or none that Gradescope could have used.
            return false;
        }
    }
}
