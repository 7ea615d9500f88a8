using System.ComponentModel;
using System.Diagnostics;
using System.Net.Sockets;
using Labs.Grader.Processes;
using Labs.Testing;

namespace Labs.Grader.Submissions;

/// <summary>A process that keeps a <see cref="CompilerProcess"/> alive between a student's commands, and passes their jobs to it.</summary>
/// <remarks>A new compiler spends nearly all of its time on compiling its own code. The server listens in the cache's folder, which only
/// the user can open. If anything goes wrong with it, a command starts its own compiler.</remarks>
internal static class CompilerServer
{
    /// <summary>The hidden command that starts the process.</summary>
    public const string Verb = "compiler-server";

    private static readonly TimeSpan IdleTime = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan CheckPeriod = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ConnectPeriod = TimeSpan.FromMilliseconds(20);

    // The time for the server to start, and for a command to send its job or to take the answer.
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    /// <summary>Answers jobs until none has come for a while, the socket's file is deleted, or the grader's files change.</summary>
    /// <param name="path">The socket's file.</param>
    public static int Run(string path)
    {
        DetachedProcess.Detach();
        var program = ProgramFiles.Own;
        using var claim = TryClaim(path);
        if (claim is null) return ChildExit.Done;
        using var listener = NewSocket();
        // A killed server has left its file. Disposing of the listener deletes this one.
        File.Delete(path);
        listener.Bind(new UnixDomainSocketEndPoint(path));
        listener.Listen();
        using var compiler = new CompilerProcess(ProcessLimits.Default);
        var idle = Stopwatch.StartNew();
        while (idle.Elapsed < IdleTime && File.Exists(path) && !program.HaveChanged)
        {
            if (!listener.Poll(CheckPeriod, SelectMode.SelectRead)) continue;
            Answer(listener.Accept(), compiler);
            idle.Restart();
        }

        return ChildExit.Done;
    }

    /// <summary>Sends a job to the server, which it starts if needed.</summary>
    /// <param name="path">The socket's file.</param>
    /// <returns>The answer; null if the server has given none or is broken, or if the wait was canceled.</returns>
    public static CompileReport? TryAsk(string path, CompileJob job, CancellationToken cancel)
    {
        try
        {
            using var socket = TryConnect(path) ?? Start(path, cancel);
            if (socket is null) return null;
            using var stream = Open(socket, ProcessLimits.Default.Wall);
            using var stop = cancel.Register(socket.Dispose);
            var frames = Frames(stream);
            frames.Write(job);
            var report = frames.Read<CompileReport>();
            if (report?.Broken is null) return report;
            // For example, the grader's folder was deleted and restored, and the old sandbox can't read the new one.
            File.Delete(path);
            return null;
        }
        catch (Exception error) when (IsOfConnection(error) || error is Win32Exception)
        {
            return null;
        }
    }

    // Of two servers that start at once, one gets the lock.
    private static IDisposable? TryClaim(string path)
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
        catch (Exception error) when (IsOfConnection(error) || error is GraderException)
        {
            // The command has ended, or will now try its own compiler.
        }
    }

    private static Socket? Start(string path, CancellationToken cancel)
    {
        using var server = DetachedProcess.Start(Verb, path);
        var watch = Stopwatch.StartNew();
        while (watch.Elapsed < Patience && !server.WaitForExit(ConnectPeriod) && !cancel.IsCancellationRequested)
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

    // No submission runs at either end, so the frames need no secret key.
    private static FrameStream Frames(Stream stream) => new(stream, new byte[FrameStream.KeyLength], CompilerJson.Default);

    private static bool IsOfConnection(Exception error) =>
        error is IOException or SocketException or InvalidDataException or ObjectDisposedException;
}
