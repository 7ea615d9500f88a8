using Labs.Runtime;
using Labs.Wire;

namespace Labs.Grader.Running;

/// <summary>The temporary folder that the workers of a batch job, such as MapReduce, share when they run as real processes.</summary>
/// <remarks>It starts with copies of the user's input files, so that the student's code never touches the originals. Disposing deletes the
/// folder, with everything that the workers wrote.</remarks>
/// <param name="Inputs">The text of each input file, by file name.</param>
/// <param name="Skipped">The user's files that were not copied because a shared folder doesn't allow their names, such as a name with a
/// colon. Hidden files are left out too, but are not listed.</param>
internal sealed record JobFolder(string Path, IReadOnlyDictionary<string, string> Inputs, IReadOnlyList<string> Skipped) : IDisposable
{
    /// <summary>Creates the folder, and copies the files of the user's folder into it. Subfolders are ignored.</summary>
    /// <exception cref="InputException">The folder can't be read, or has no file that can be an input.</exception>
    public static JobFolder Create(UserPath given)
    {
        if (!Directory.Exists(given)) throw new InputException($"{given} can't be read: the folder does not exist");
        return InputException.WrapFileErrors($"{given} can't be copied", () =>
        {
            var namesByValidity = Directory.EnumerateFiles(given)
                .Select(file => System.IO.Path.GetFileName(file))
                .Where(name => name[0] != '.')
                .Order(StringComparer.Ordinal)
                .ToLookup(SharedFileName.IsValid);
            var inputs = namesByValidity[true].ToDictionary(name => name, name => InputFile.ReadText(given.Combine(name)));
            if (inputs.Count == 0) throw new InputException($"{given} has no files; name a folder with text files");
            string path = Folders.CreateTemporary("labs-job-").FullName;
            var files = new SharedFiles(path);
            foreach (var (name, text) in inputs) files.Write(name, text);
            return new JobFolder(path, inputs, [.. namesByValidity[false]]);
        });
    }

    /// <summary>Reads a file that a worker wrote; returns null if it doesn't exist.</summary>
    public string? Read(string name) => new SharedFiles(Path).Read(name);

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
