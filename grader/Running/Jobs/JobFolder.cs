using Labs.Runtime;
using Labs.Wire;

namespace Labs.Grader.Running;

/// <summary>The shared folder of a job's workers, with copies of the input files and all files that the workers write.</summary>
/// <param name="Inputs">The text of the input files, by name.</param>
/// <param name="Skipped">The names of the user's files, except hidden ones, that a shared folder can't have.</param>
internal sealed record JobFolder(string Path, IReadOnlyDictionary<string, string> Inputs, IReadOnlyList<string> Skipped) : IDisposable
{
    /// <summary>Creates a folder with copies of the user's files, without subfolders.</summary>
    /// <exception cref="InputException">The folder can't be read, or has no file that can be an input.</exception>
    public static JobFolder Create(UserPath given)
    {
        if (!Directory.Exists(given)) throw new InputException($"{given} can't be read: the folder does not exist");
        return InputException.OnFileError($"{given} can't be copied", () =>
        {
            var names = Directory.EnumerateFiles(given)
                .Select(file => System.IO.Path.GetFileName(file))
                .Where(name => name[0] != '.')
                .Order(StringComparer.Ordinal)
                .ToLookup(SharedFileName.IsValid);
            var inputs = names[true].ToDictionary(name => name, name => InputFile.ReadText(given.Combine(name)));
            if (inputs.Count == 0) throw new InputException($"{given} has no files; name a folder with text files");
            string path = Folders.CreateTemporary("labs-job-").FullName;
            var files = new SharedFiles(path);
            foreach (var (name, text) in inputs) files.Write(name, text);
            return new JobFolder(path, inputs, [.. names[false]]);
        });
    }

    /// <summary>Reads a file that a worker wrote; returns null if it doesn't exist.</summary>
    public string? Read(string name) => new SharedFiles(Path).Read(name);

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
