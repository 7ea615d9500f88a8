using System.IO.Pipes;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json.Serialization;
using Labs.Reporting;

namespace Labs.Grader.Processes;

/// <summary>The startup code that runs inside every sandboxed child process of the grader, and the child's ends of its two pipes.</summary>
/// <remarks>
/// <para>The grader's end is <see cref="ChildProcess{TReport}"/>. The grader sends a random key, and the child confirms with the byte
/// <see cref="Started"/>. After that, the grader sends <i>orders</i> and the child sends <i>reports</i>. Both are JSON messages that
/// <see cref="FrameStream"/> prefixes with the key, so that a submission can't fake a report by simply writing to the pipe.</para>
/// <para>If the child dies, the grader uses the exit status to decide whether to blame the submission (<see cref="ChildDeath"/>). So this
/// class watches all exceptions as they are thrown, before a submission can catch them. A full heap ends the process with
/// <see cref="ChildExit.Memory"/>, which counts against the submission. A fault of the machine or the grader ends it with
/// <see cref="ChildExit.Failed"/>, which does not.</para>
/// </remarks>
internal sealed class ChildSide : IDisposable
{
    /// <summary>The first byte that a child sends, to report its start.</summary>
    public const byte Started = 1;

    private const int ReserveBytes = 16 * 1024 * 1024;

    // Never read. It is released when the heap is full, so that the process has enough memory left to exit with the right status.
    private static byte[]? _reserve = new byte[ReserveBytes];

    // Keeps ExitIfAssemblyIsBroken from recursing when its own attempt to load the assembly throws.
    [ThreadStatic]
    private static bool _isRetryingLoad;

    private readonly AnonymousPipeClientStream _orderPipe;
    private readonly AnonymousPipeClientStream _reportPipe;
    private readonly PosixSignalRegistration _interrupt;

    private ChildSide(string orders, string reports, JsonSerializerContext json)
    {
        // This must come first. On Linux, Enter restarts the program with execv, and returns only when the second run reaches this line.
        // Anything already read from the pipes would be lost.
        Sandbox = ProcessSandbox.Enter();
        // Ctrl-C reaches all processes of the terminal, but the grader decides when its children end.
        _interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, signal => signal.Cancel = true);
        AppDomain.CurrentDomain.FirstChanceException += (_, raised) => ExitIfOutOfMemory(raised.Exception);
        AppDomain.CurrentDomain.FirstChanceException += (_, raised) => ExitIfAssemblyIsBroken(raised.Exception);
        _orderPipe = new AnonymousPipeClientStream(PipeDirection.In, orders);
        _reportPipe = new AnonymousPipeClientStream(PipeDirection.Out, reports);
        byte[] key = new byte[FrameStream.KeyLength];
        _orderPipe.ReadExactly(key);
        Incoming = new FrameStream(_orderPipe, key, json);
        Outgoing = new FrameStream(_reportPipe, key, json);
        _reportPipe.WriteByte(Started);
    }

    /// <summary>The orders from the grader.</summary>
    public FrameStream Incoming { get; }

    /// <summary>The reports to the grader.</summary>
    public FrameStream Outgoing { get; }

    /// <summary>The restrictions that are actually in force, which depend on what the operating system offers.</summary>
    public SandboxFeatures Sandbox { get; }

    /// <summary>Enters the sandbox, opens both pipes, reports the start, and does the work of a child process.</summary>
    /// <param name="orders">The inherited handle of the pipe for orders, from the command line.</param>
    /// <param name="reports">The inherited handle of the pipe for reports, from the command line.</param>
    /// <param name="work">The child's main function, which returns the exit status.</param>
    public static int Run(string orders, string reports, JsonSerializerContext json, Func<ChildSide, int> work)
    {
        using var side = new ChildSide(orders, reports, json);
        try
        {
            return work(side);
        }
        catch (Exception error)
        {
            // The grader would blame an unhandled exception on the submission. Exit right here instead of returning a status: "work" may
            // have left a thread that is waiting for orders, and disposing its pipe would then block. The throw is never reached.
            Fail(error.ToString());
            throw;
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _orderPipe.Dispose();
        _reportPipe.Dispose();
        _interrupt.Dispose();
    }

    // The submission could catch an OutOfMemoryException and continue, but with a full heap its behaviour would not be reproducible.
    private static void ExitIfOutOfMemory(Exception error)
    {
        if (error is not OutOfMemoryException) return;
        _reserve = null;
        // The runtime throws the same exception if the system refuses to create a thread. Submissions may not start threads, so that
        // case is not their fault.
        if (error.TargetSite?.DeclaringType == typeof(Thread)) Fail("The system refuses to start a thread.");
        Environment.Exit(ChildExit.Memory);
    }

    // Assemblies of .NET and of the grader are loaded on first use, often inside a call by the submission, which would then be blamed for a
    // missing or damaged file. But a submission can also throw these exceptions itself. So load the named assembly again, and blame the
    // machine only if that fails too.
    private static void ExitIfAssemblyIsBroken(Exception error)
    {
        string? file = (error as FileNotFoundException)?.FileName ?? (error as FileLoadException)?.FileName
            ?? (error as BadImageFormatException)?.FileName;
        if (file is null || _isRetryingLoad) return;
        _isRetryingLoad = true;
        try
        {
            // This property lists the paths of the assemblies of .NET and of the grader. The exception holds either a path or a full
            // assembly name, such as "System.Linq, Version=...".
            foreach (string path in $"{AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")}".Split(Path.PathSeparator))
            {
                string name = Path.GetFileNameWithoutExtension(path);
                if (file == path || file.Split(',')[0] == name) Assembly.Load(new AssemblyName(name));
            }
        }
        catch (Exception retryError) when (retryError is IOException or BadImageFormatException)
        {
            Fail(error.Message);
        }
        finally
        {
            _isRetryingLoad = false;
        }
    }

    // Exits with the status that tells the grader that the submission is not to blame.
    private static void Fail(string reason)
    {
        // Bypass Console.Error, which the simulation redirects.
        using var console = Console.OpenStandardError();
        console.Write(Encoding.UTF8.GetBytes(reason));
        Environment.Exit(ChildExit.Failed);
    }
}
