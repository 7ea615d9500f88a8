namespace Labs.Grader.Tests;

/// <summary>A temporary folder for one test.</summary>
internal sealed class ScratchFolder : IDisposable
{
    /// <summary>The folder's path, without the links through which macOS reaches its temporary files.</summary>
    public string Path { get; } = RealPath.Of(Directory.CreateTempSubdirectory("labs-").FullName);

    /// <summary>Writes a file, and creates its folder.</summary>
    public void Write(string name, string text)
    {
        string path = System.IO.Path.Combine(Path, name);
        Directory.CreateDirectory(System.IO.Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text);
    }

    /// <summary>Reads a file.</summary>
    public string Read(string name) => File.ReadAllText(System.IO.Path.Combine(Path, name));

    /// <inheritdoc/>
    public void Dispose()
    {
        CheckedPicture.CheckAllIn(Path);
        try
        {
            Folders.Delete(Path);
        }
        catch (Exception error) when (OperatingSystem.IsWindows() && error is IOException or UnauthorizedAccessException)
        {
            // Windows can't delete an assembly that this process or a kept worker has loaded.
        }
    }
}
