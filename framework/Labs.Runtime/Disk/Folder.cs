using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Labs.Runtime;

/// <summary>Implements <see cref="IFolder"/> with a real directory, and hides how each operating system makes a rename durable.</summary>
/// <remarks>On Linux and macOS, the directory must be flushed after the rename. Windows has no documented way to flush a directory, so
/// there the rename itself waits for the disk. .NET offers neither, hence the native calls.</remarks>
internal sealed partial class Folder(string path) : IFolder
{
    // MOVEFILE_REPLACE_EXISTING and MOVEFILE_WRITE_THROUGH.
    private const int ReplaceAndFlush = 0x1 | 0x8;

    public byte[]? Read(string name)
    {
        string file = Path.Combine(path, name);
        return File.Exists(file) ? File.ReadAllBytes(file) : null;
    }

    // On Windows, BusyFile.Retry repeats an operation for a short time while another process, such as a virus scanner, has the file open.
    public IStoredFile Open(string name) => BusyFile.Retry(() => new StoredFile(Path.Combine(path, name)));

    public void Rename(string name, string newName)
    {
        var (file, newFile) = (Path.Combine(path, name), Path.Combine(path, newName));
        if (!OperatingSystem.IsWindows())
        {
            File.Move(file, newFile, overwrite: true);
            return;
        }

        BusyFile.Retry(() =>
        {
            if (MoveFile(LongPath(file), LongPath(newFile), ReplaceAndFlush) != 0)
                return;
            // BusyFile.Retry recognizes a busy file by the HRESULT, so the exception must carry that code.
            var (code, reason) = (Marshal.GetHRForLastWin32Error(), Marshal.GetLastPInvokeErrorMessage());
            throw new IOException($"{newFile} can't be replaced: {reason}", code);
        });
    }

    // Makes new files and renames survive a power failure. The content of a file needs its own flush.
    public void Flush()
    {
        if (OperatingSystem.IsWindows())
            return;
        // The flags mean O_RDONLY. .NET's own API refuses to open a directory.
        int descriptor = OpenFile(path, flags: 0);
        if (descriptor < 0)
            throw new IOException($"{path} can't be opened: {Marshal.GetLastPInvokeErrorMessage()}.");
        using var handle = new SafeFileHandle(descriptor, ownsHandle: true);
        DiskFlush.Flush(handle, path);
    }

    // Windows refuses a path of 260 or more characters unless it has this prefix. The pattern matches paths with a drive letter.
    private static string LongPath(string file) => Path.GetFullPath(file) is [_, ':', ..] full ? @"\\?\" + full : file;

    [LibraryImport("kernel32", EntryPoint = "MoveFileExW", SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static partial int MoveFile(string file, string newFile, int flags);

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int OpenFile(string path, int flags);

    private sealed class StoredFile(string file) : IStoredFile
    {
        // FileShare.None locks the file, which keeps two processes from using the same folder as their disk.
        private readonly SafeFileHandle _handle = File.OpenHandle(file, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);

        public void Write(long position, ReadOnlySpan<byte> bytes) => RandomAccess.Write(_handle, bytes, position);

        // DiskFlush is used because .NET's own flush can hide a failure on Linux and macOS.
        public void Flush() => DiskFlush.Flush(_handle, file);

        public void Dispose() => _handle.Dispose();
    }
}
