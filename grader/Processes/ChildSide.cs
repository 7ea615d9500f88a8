using System.IO.Pipes;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json.Serialization;
using Labs.Reporting;

namespace Labs.Grader.Processes;

/// <summary>The pipes of a child process, as seen by the child.</summary>
internal sealed class ChildSide : IDisposable
{
    /// <summary>The first byte that a child sends, to report its start.</summary>
    public const byte Started = 1;

    private const int ReserveBytes = 16 * 1024 * 1024;

    // Released when memory runs out, so that the process can still exit with the right status.
    private static byte[]? _reserve = new byte[ReserveBytes];

    [ThreadStatic]
    private static bool _isLoading;

    private readonly AnonymousPipeClientStream _input;
    private readonly AnonymousPipeClientStream _output;
    private readonly PosixSignalRegistration _interrupt;

    private ChildSide(string orders, string reports, JsonSerializerContext json)
    {
        Sandbox = ProcessSandbox.Enter();
        // Ctrl-C reaches all processes of the terminal, but the grader decides when its children end.
        _interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, signal => signal.Cancel = true);
        AppDomain.CurrentDomain.FirstChanceException += (_, raised) => EndWithoutMemory(raised.Exception);
        AppDomain.CurrentDomain.FirstChanceException += (_, raised) => EndWithoutAssembly(raised.Exception);
        _input = new AnonymousPipeClientStream(PipeDirection.In, orders);
        _output = new AnonymousPipeClientStream(PipeDirection.Out, reports);
        byte[] key = new byte[FrameStream.KeyLength];
        _input.ReadExactly(key);
        Incoming = new FrameStream(_input, key, json);
        Outgoing = new FrameStream(_output, key, json);
        _output.WriteByte(Started);
    }

    public FrameStream Incoming { get; }

    public FrameStream Outgoing { get; }

    /// <summary>The active parts of this process's sandbox.</summary>
    public SandboxFeatures Sandbox { get; }

    /// <summary>Enters the sandbox, opens both pipes, reports the start, and does the work of a child process.</summary>
    /// <param name="orders">The handle of the pipe for orders.</param>
    /// <param name="reports">The handle of the pipe for reports.</param>
    /// <param name="work">The work, which returns the exit status.</param>
    public static int Run(string orders, string reports, JsonSerializerContext json, Func<ChildSide, int> work)
    {
        using var side = new ChildSide(orders, reports, json);
        try
        {
            return work(side);
        }
        catch (Exception error)
        {
            // An unhandled exception would count as the submission's. Closing the pipes would wait for the thread that reads orders.
            Fail(error.ToString());
            throw;
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _input.Dispose();
        _output.Dispose();
        _interrupt.Dispose();
    }

    // The submission could catch the exception and continue, but with a full heap its behaviour would not be reproducible.
    private static void EndWithoutMemory(Exception error)
    {
        if (error is not OutOfMemoryException) return;
        _reserve = null;
        // The runtime throws the same exception if the system refuses a thread, which only the grader's own code may start.
        if (error.TargetSite?.DeclaringType == typeof(Thread)) Fail("The system refuses to start a thread.");
        Environment.Exit(ChildExit.Memory);
    }

    // Assemblies are loaded when they are first used, often by a call of the submission, which would get the blame. A submission can throw
    // the same exceptions, so the assembly is tried once more.
    private static void EndWithoutAssembly(Exception error)
    {
        string? file = (error as FileNotFoundException)?.FileName ?? (error as FileLoadException)?.FileName
            ?? (error as BadImageFormatException)?.FileName;
        if (file is null || _isLoading) return;
        _isLoading = true;
        try
        {
            foreach (string path in $"{AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")}".Split(Path.PathSeparator))
            {
                string name = Path.GetFileNameWithoutExtension(path);
                if (file == path || file.Split(',')[0] == name) Assembly.Load(new AssemblyName(name));
            }
        }
        catch (Exception again) when (again is IOException or BadImageFormatException)
        {
            Fail(error.Message);
        }
        finally
        {
            _isLoading = false;
        }
    }

    private static void Fail(string reason)
    {
        // The simulation redirects the console's writers.
        using var console = Console.OpenStandardError();
        console.Write(Encoding.UTF8.GetBytes(reason));
        Environment.Exit(ChildExit.Failed);
    }
}
