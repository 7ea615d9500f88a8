using Labs.Grader.Submissions;
using Labs.Grader.Updating;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Protects a handout (a students' repository) that already exists in the folder to which <c>labs handout</c> should
/// write.</summary>
/// <remarks>Someone may have worked in that folder, so the only thing that may be written over it is an identical handout. The comparison
/// uses the handout's manifest, which lists each file's hash. It has two stages, because building a handout is slow: <see cref="MayEqual"/>
/// before the build, and <see cref="IsSameAs"/> after it.</remarks>
internal sealed class EarlierHandout
{
    private readonly UserPath _folder;
    private readonly Manifest _manifest;

    private EarlierHandout(UserPath folder, Manifest manifest)
    {
        _folder = folder;
        _manifest = manifest;
    }

    public IEnumerable<string> Labs => _manifest.Labs;

    /// <summary>Reads the handout in a folder; returns null if there is none.</summary>
    /// <exception cref="InputException">Its manifest can't be used.</exception>
    public static EarlierHandout? FindIn(UserPath folder)
    {
        var path = folder.Combine(CourseRelease.ManifestName);
        if (!File.Exists(path)) return null;
        try
        {
            return new EarlierHandout(folder, ManifestFile.Read(InputFile.Read(path, ManifestFile.BytesMax)));
        }
        catch (Exception error) when (error is FormatException or NotSupportedException)
        {
            throw new InputException($"{folder} contains a {CourseRelease.ManifestName} that can't be used: {error.Message}; name a new or empty folder");
        }
    }

    /// <summary>Whether a new handout of these labs could be identical to this handout, as far as can be told without building
    /// it.</summary>
    /// <remarks>It is false if the labs or the release of Labs differ, or if a file in the folder was edited or added. Deleted files don't
    /// count.</remarks>
    public bool MayEqual(IReadOnlyList<string> labs)
    {
        // Framework is the release of Labs that wrote the handout.
        if (_manifest.Framework != Release.Current || !Labs.ToHashSet().SetEquals(labs)) return false;
        var hashes = _manifest.Files.ToDictionary(file => file.Path, file => file.Hash, StringComparer.Ordinal);
        return InputException.WrapFileErrors($"{_folder} can't be read", () => Files().All(IsUnchanged));

        // FilesIn skips .git and editors' backups. The manifest is skipped, because it doesn't list itself.
        IEnumerable<string> Files() => FileSetWriter.FilesIn(_folder).Where(path => path != CourseRelease.ManifestName);

        bool IsUnchanged(string path) =>
            hashes.GetValueOrDefault(path) is { } hash && hash == FileContent.Hash(File.ReadAllBytes(_folder.Combine(path)));
    }

    /// <summary>Whether a newly built handout is identical. Comparing the manifests is enough, since they hold the files' hashes.</summary>
    public bool IsSameAs(IReadOnlyList<SourceFile> files) =>
        files.Single(file => file.Path == CourseRelease.ManifestName).Content.AsSpan().SequenceEqual(ManifestFile.Write(_manifest));

    /// <summary>Creates the error that refuses to overwrite the handout, and suggests commands that update it safely instead.</summary>
    /// <param name="launcher">How the user starts the tool, such as <c>./lab</c> or <c>labs</c>.</param>
    /// <param name="options">The command-line options for the new handout, ready to paste into a shell.</param>
    public InputException OverwriteError(string launcher, string options)
    {
        string newFolder = ShellWord.Quote(UnusedSiblingFolder().Shown);
        return new InputException(
            $"""
            {_folder} already has a handout, so nothing was written.
            To add a lab or get a newer release, hand out into a new folder, and update
            from there. An update keeps your code. Afterwards, you can delete the new folder.
              {launcher} handout {newFolder} {options}
              {launcher} update {newFolder} --into {ShellWord.Quote(_folder.Shown)}
            """);
    }

    // Returns an unused path next to the folder: "course-new", or else "course-new-2", and so on. A path such as "." or ".." has no name to
    // which a suffix could be added, so it is made absolute first.
    private UserPath UnusedSiblingFolder()
    {
        // A UserPath holds a path both as it was typed (Shown) and as an absolute path. Change applies a function to both.
        var basePath = _folder.Change(Path.TrimEndingDirectorySeparator);
        if (basePath.Shown.EndsWith('.')) basePath = Path.TrimEndingDirectorySeparator(Path.GetFullPath(_folder));
        var suffixes = Enumerable.Range(1, int.MaxValue - 1).Select(number => number == 1 ? "-new" : $"-new-{number}");
        return suffixes.Select(suffix => basePath.Change(path => path + suffix)).First(folder => !Path.Exists(folder));
    }
}
