using System.ComponentModel;
using System.Diagnostics;
using System.Net.Sockets;
using Labs.Grader.Processes;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>A background process that keeps a warm <see cref="CompilerProcess"/> alive between a student's commands.</summary>
/// <remarks>
/// <para>A freshly started compiler spends nearly all of its time JIT-compiling its own code, so reusing it is much faster. This class
/// holds both ends: <see cref="Run"/> is the server, and <see cref="TryAsk"/> is the client. Each connection carries one job and its
/// report.</para>
/// <para>There is no authentication. The server listens on a Unix domain socket in the cache's folder, which only the user can open. The
/// server is only an optimization: if anything goes wrong with it, the command starts its own compiler.</para>
/// </remarks>
internal static class CompilerServer
{
    /// <summary>The grader's hidden subcommand that runs the server.</summary>
    public const string Verb = "compiler-server";

    private static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan ExitCheckPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ConnectRetryPeriod = TimeSpan.FromMilliseconds(20);

    // How long a command waits for the server to start, and how long the server waits for a command to send its job or read the report.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    /// <summary>Serves jobs until the server has been idle for a while, its socket file is deleted, or the grader's files change.</summary>
    /// <param name="path">The path of the socket file.</param>
    public static int Run(string path)
    {
        // Leave the terminal's session and close inherited descriptors, because the server outlives the command that started it.
        DetachedProcess.Detach();
        var graderFiles = GraderFingerprint.Current;
        using var serverLock = TryLock(path);
        if (serverLock is null) return ChildExit.Done;
        using var listener = NewSocket();
        // A killed server leaves its socket file behind, which would make Bind fail. On a normal exit, disposing the listener deletes it.
        File.Delete(path);
        listener.Bind(new UnixDomainSocketEndPoint(path));
        listener.Listen();
        using var compiler = new CompilerProcess(ProcessLimits.Default);
        var idle = Stopwatch.StartNew();
        while (idle.Elapsed < IdleTimeout && File.Exists(path) && !graderFiles.HasChanged)
        {
            if (!listener.Poll(ExitCheckPeriod, SelectMode.SelectRead)) continue;
            Answer(listener.Accept(), compiler);
            idle.Restart();
        }

        return ChildExit.Done;
    }

    /// <summary>Sends a job to the server, and starts the server first if necessary.</summary>
    /// <param name="path">The path of the socket file.</param>
    /// <returns>The report; null if the server didn't reply or is broken, or if the wait was canceled.</returns>
    public static CompileReport? TryAsk(string path, CompileJob job, CancellationToken cancel)
    {
        try
        {
            using var socket = TryConnect(path) ?? Start(path, cancel);
            if (socket is null) return null;
            // The reply comes only after the compilation, so wait as long as the wall-clock limit of a compiler.
            using var stream = Open(socket, ProcessLimits.Default.Wall);
            using var stop = cancel.Register(socket.Dispose);
            var frames = Frames(stream);
            frames.Write(job);
            var report = frames.Read<CompileReport>();
            // Broken is set if the grader or the lab is at fault.
            if (report?.Broken is null) return report;
            // The fault may lie with this server. For example, if the grader's folder was deleted and restored, the sandbox of the server's
            // compiler can't read the new folder. Deleting the socket file makes the server exit.
            File.Delete(path);
            return null;
        }
        catch (Exception error) when (IsConnectionError(error) || error is Win32Exception)
        {
            return null;
        }
    }

    // If two servers start at once, only one gets the lock. The other gets null, and exits.
    private static IDisposable? TryLock(string path)
    {
        try
        {
            return FileLock.Take($"{path}.lock", FileOptions.DeleteOnClose);
        }
        catch (IOException)
        {
            return null;
        }
    }

    private static void Answer(Socket socket, CompilerProcess compiler)
    {
        try
        {
            using var stream = Open(socket, Patience);
            var frames = Frames(stream);
            if (frames.Read<CompileJob>() is { } job) frames.Write(compiler.Ask(job, CancellationToken.None));
        }
        catch (Exception error) when (IsConnectionError(error) || error is GraderException)
        {
            // The command has ended, or will now try its own compiler.
        }
    }

    private static Socket? Start(string path, CancellationToken cancel)
    {
        using var server = DetachedProcess.Start(Verb, path);
        var watch = Stopwatch.StartNew();
        // Keep trying until the new server listens. If it exits early, another server may have won the lock, so try once more at the end.
        while (watch.Elapsed < Patience && !server.WaitForExit(ConnectRetryPeriod) && !cancel.IsCancellationRequested)
        {
            if (TryConnect(path) is { } socket) return socket;
        }

        return TryConnect(path);
    }

    private static Socket? TryConnect(string path)
    {
        if (!File.Exists(path)) return null;
        var socket = NewSocket();
        try
        {
            socket.Connect(new UnixDomainSocketEndPoint(path));
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            return null;
        }
    }

    private static Socket NewSocket() => new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);

    private static NetworkStream Open(Socket socket, TimeSpan limit) =>
        new(socket, ownsSocket: true) { ReadTimeout = (int)limit.TotalMilliseconds, WriteTimeout = (int)limit.TotalMilliseconds };

    // FrameStream sends JSON messages, and rejects those that lack a shared key, so that a running submission can't forge messages. No
    // submission runs at either end here, so the key is all zeros.
    private static FrameStream Frames(Stream stream) => new(stream, new byte[FrameStream.KeyLength], CompilerJson.Default);

    private static bool IsConnectionError(Exception error) =>
        error is IOException or SocketException or InvalidDataException or ObjectDisposedException;
}
