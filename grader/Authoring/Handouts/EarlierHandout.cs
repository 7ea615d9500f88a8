using Labs.Grader.Submissions;
using Labs.Grader.Updating;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>The handout that a folder already has when <c>labs handout</c> is asked to write into it.</summary>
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
    public static EarlierHandout? In(UserPath folder)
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

    /// <summary>Whether a handout of some labs may equal this one. It is false if someone has worked in the folder.</summary>
    public bool MayEqual(IReadOnlyList<string> labs)
    {
        if (_manifest.Framework != Release.Current || !Labs.ToHashSet().SetEquals(labs)) return false;
        var hashes = _manifest.Files.ToDictionary(file => file.Path, file => file.Hash, StringComparer.Ordinal);
        return InputException.OnFileError($"{_folder} can't be read", () => Files().All(IsUnchanged));

        IEnumerable<string> Files() => HandoutFolder.FilesIn(_folder).Where(path => path != CourseRelease.ManifestName);

        bool IsUnchanged(string path) =>
            hashes.GetValueOrDefault(path) is { } hash && hash == FileContent.Hash(File.ReadAllBytes(_folder.Combine(path)));
    }

    public bool IsSameAs(IReadOnlyList<SourceFile> files) =>
        files.Single(file => file.Path == CourseRelease.ManifestName).Content.AsSpan().SequenceEqual(ManifestFile.Write(_manifest));

    /// <summary>Creates the refusal, with the commands that bring another handout into the folder.</summary>
    /// <param name="launcher">The word that starts a command.</param>
    /// <param name="options">The options of the new handout, as a user types them.</param>
    public InputException Refusal(string launcher, string options)
    {
        string next = ShellWord.Quote(FreeFolder().Shown);
        return new InputException(
            $"""
            {_folder} already has a handout, so nothing was written.
            To add a lab or get a newer release, hand out into a new folder, and update
            from there. An update keeps your code. Afterwards, you can delete the new folder.
              {launcher} handout {next} {options}
              {launcher} update {next} --into {ShellWord.Quote(_folder.Shown)}
            """);
    }

    // Returns a name beside the folder. A path that ends in a dot has no name to extend.
    private UserPath FreeFolder()
    {
        var named = _folder.Change(Path.TrimEndingDirectorySeparator);
        if (named.Shown.EndsWith('.')) named = Path.TrimEndingDirectorySeparator(Path.GetFullPath(_folder));
        var names = Enumerable.Range(1, int.MaxValue - 1).Select(number => number == 1 ? "-new" : $"-new-{number}");
        return names.Select(ending => named.Change(path => path + ending)).First(folder => !Path.Exists(folder));
    }
}
