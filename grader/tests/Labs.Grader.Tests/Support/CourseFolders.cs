using System.Collections.Concurrent;

namespace Labs.Grader.Tests;

/// <summary>The temporary folders of one kind of course. Workers are kept for one path, so a course that takes the folder of an earlier one
/// also gets its workers.</summary>
internal sealed class CourseFolders
{
    private readonly ConcurrentStack<ScratchFolder> _unused = [];

    public CourseFolders() => AppDomain.CurrentDomain.ProcessExit += (_, _) =>
    {
        foreach (var folder in _unused) folder.Dispose();
    };

    /// <summary>Returns an empty folder.</summary>
    public ScratchFolder Take()
    {
        _unused.TryPop(out var folder);
        folder ??= new ScratchFolder();
        Directory.Delete(folder.Path, recursive: true);
        Directory.CreateDirectory(folder.Path);
        return folder;
    }

    /// <summary>Keeps a folder for the next course.</summary>
    public void Release(ScratchFolder folder)
    {
        CheckedPicture.CheckAllIn(folder.Path);
        // Windows can't empty a folder whose assemblies a kept worker has loaded.
        if (OperatingSystem.IsWindows())
            folder.Dispose();
        else
            _unused.Push(folder);
    }
}
