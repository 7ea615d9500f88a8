using System.Net;
using System.Net.Sockets;
using System.Text;
using Labs.Grader.Grading;
using Labs.Grader.Processes;
using Labs.Grader.Running;
using Labs.Grader.Submissions;
using Labs.Reporting;
using Labs.Testing;

namespace Labs.Grader.Tests;

/// <summary>Checks which actions the sandbox prevents, even if no rule has refused the code.</summary>
/// <remarks>The expectations come from the kernel, so these tests fail if the grader enters no sandbox.</remarks>
public sealed class SandboxTests
{
    // A finalizer runs on a thread that the runtime starts before any code of the grader.
    private const string Attempts = """
        private sealed class Finalized(Action act)
        {
            ~Finalized() => act();
        }

        [System.Runtime.CompilerServices.MethodImpl(System.Runtime.CompilerServices.MethodImplOptions.NoInlining)]
        private static void Drop(Action act) => _ = new Finalized(act);

        private static string InFinalizer(Func<string> attempts)
        {
            string? result = null;
            Drop(() => Volatile.Write(ref result, attempts()));
            GC.Collect();
            while (Volatile.Read(ref result) is null) Thread.Sleep(1);
            return result!;
        }

        private static string Try(string what, Action act)
        {
            try
            {
                act();
                return what + " ";
            }
            catch (Exception error) when (error is UnauthorizedAccessException or IOException or System.ComponentModel.Win32Exception)
            {
                return "";
            }
        }
        """;

    [Test]
    [Platform("Linux")]
    public void A_worker_can_do_only_what_the_kernel_cannot_prevent()
    {
        using var folder = new ScratchFolder();
        folder.Write("old", "");
        using var tcp = new TcpListener(IPAddress.Loopback, 0);
        tcp.Start();
        using var unix = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        unix.Bind(new UnixDomainSocketEndPoint($"{folder.Path}/socket"));
        unix.Listen();
        using var other = Unix.StartIdleProcess();
        using var submission = EchoSubmission.Saying(
            $$"""
            throw new InvalidOperationException($"<{Everything()}|{InFinalizer(Everything)}>");

            static string Everything() =>
                Try("read", () => File.ReadAllText("{{folder.Path}}/old"))
                + Try("list", () => Directory.GetFiles("{{folder.Path}}"))
                + Try("root", () => File.ReadAllText("/proc/self/root{{folder.Path}}/old"))
                + Try("write", () => File.WriteAllText("{{folder.Path}}/new", "text"))
                + Try("mode", () => File.SetUnixFileMode("{{folder.Path}}/old", UnixFileMode.UserRead))
                + Try("time", () => File.SetLastWriteTime("{{folder.Path}}/old", DateTime.UnixEpoch))
                + Try("program", () => System.Diagnostics.Process.Start("/bin/sh", "-c :"))
                + Try("tcp", () => new TcpClient().Connect(System.Net.IPAddress.Loopback, {{((IPEndPoint)tcp.LocalEndpoint).Port}}))
                + Try("udp", () => new UdpClient().Dispose())
                + Try("unix", () => new Socket(AddressFamily.Unix, SocketType.Stream, 0).Connect(new UnixDomainSocketEndPoint("{{folder.Path}}/socket")))
                + Try("signal", () => { if (Signal({{other.Id}}, 0) != 0) throw new IOException(); });
            """,
            Attempts + "[System.Runtime.InteropServices.DllImport(\"libc\", EntryPoint = \"kill\")] static extern int Signal(int process, int signal);");
        submission.Write("echo/src/Usings.cs", "global using System.Net.Sockets;");

        var result = submission.GradeUnverified(trials: 1, seed: 1);
        other.Kill();

        string open = (ThisKernel.Landlock >= 1 ? "" : "read list root write ")
            + (ThisKernel.HasFilters ? "" : "mode time program ")
            + (ThisKernel.Offers.HasFlag(SandboxFeatures.Tcp) || result.Sandbox.HasFlag(SandboxFeatures.Network) ? "" : "tcp ")
            + (ThisKernel.HasFilters ? "" : "udp unix ")
            + (ThisKernel.Landlock >= 6 ? "" : "signal ");
        Assert.That(result.Tests.Single().Failures.Single().Reason, Does.Contain($"<{open}|{open}>"));
        Assert.That(result.Sandbox & ~SandboxFeatures.Network, Is.EqualTo(ThisKernel.Offers));
    }

    [Test]
    [Platform("Linux")]
    public void The_kernel_shows_every_thread_of_a_child_process_inside_the_sandbox()
    {
        var files = new LabCatalog(LabsProcess.Root).LoadSuite("echo").Files;
        using var worker = new ChildProcess<TrialReport>(new ChildKind(WorkerProcess.Verb, WorkerJson.Default), WorkerLimits.DefaultMemory);
        // A worker that lacks a required part answers without loading anything.
        worker.Send(new WorkerJob(files, []) { RequiredSandbox = ~SandboxFeatures.None });
        worker.Send(new TrialRequest("any", 0, 1));
        Assert.That(worker.TryTake(out var report, TimeSpan.FromMinutes(3), CancellationToken.None), Is.True, worker.Output);

        var threads = Directory.GetDirectories($"/proc/{worker.Id}/task").Select(Describe).ToList();

        bool hasNetwork = report!.Sandbox!.Value.HasFlag(SandboxFeatures.Network);
        Assert.That(threads, Has.Count.GreaterThan(2).And.All.EqualTo(("1", ThisKernel.HasFilters, hasNetwork)));
        Assert.That(report.Sandbox & ~SandboxFeatures.Network, Is.EqualTo(ThisKernel.Offers));
        // A container's own filter may still forbid a network.
        if (ThisKernel.Status("/proc/self", "Seccomp") == "0") Assert.That(hasNetwork, Is.EqualTo(ThisKernel.AllowsNetworks));

        static (string? HasNoPrivileges, bool HasFilter, bool HasNetwork) Describe(string thread) => (
            ThisKernel.Status(thread, "NoNewPrivs"),
            ThisKernel.Status(thread, "Seccomp_filters") != ThisKernel.Status("/proc/self", "Seccomp_filters"),
            new FileInfo($"{thread}/ns/net").LinkTarget != new FileInfo("/proc/self/ns/net").LinkTarget);
    }

    [Test]
    public void No_trial_runs_if_a_required_part_of_the_sandbox_is_missing()
    {
        var suite = new LabCatalog(LabsProcess.Root).LoadSuite("echo");
        using var submission = EchoSubmission.Saying("return text;");
        var choice = new SubmissionChoice(new LabCatalog(LabsProcess.Root), submission.PathOf(""), []);
        var required = SandboxFeatures.Memory | (SandboxFeatures)(1 << 20);
        var job = LoadedSubmission.Load(suite, choice, CancellationToken.None).Job with { RequiredSandbox = required };
        using var pool = new WorkerPool(size: 1, WorkerLimits.Default);

        var refusal = Assert.Throws<GraderException>(
            () => pool.RunAlone(job, new TrialRequest(suite.Suite.Scenarios[0].Name, 0, 1), CancellationToken.None));

        Assert.That(refusal.Message, Does.Contain("isolation is required, and this system lacks these parts of the sandbox: "));
    }

    [Test]
    public void The_compiler_runs_in_the_same_sandbox_as_workers()
    {
        using var submission = EchoSubmission.Saying("return text;");
        var catalog = new LabCatalog(LabsProcess.Root);

        var loaded = LoadedSubmission.Load(
            catalog.LoadSuite("echo"), new SubmissionChoice(catalog, submission.PathOf(""), []), CancellationToken.None);

        Assert.That(loaded.CompilerSandbox, Is.EqualTo(ProcessSandbox.Probe()));
    }

    [Test]
    [Platform("Linux")]
    public void A_process_that_is_given_no_files_can_read_neither_the_course_nor_a_submission()
    {
        using var submission = EchoSubmission.Saying("return text;");
        string[] files = [submission.PathOf("echo/src/Theirs.cs"), Path.Combine(LabsProcess.Root, "labs/echo/lab.json")];

        // This is the access of the compiler and of the process that unpacks archives.
        var readable = new ChildKind(UnpackerMain.Verb, UnpackerJson.Default).Access.Readable!;

        Assert.That(files.Where(file => readable.Any(path => RealPath.IsIn(file, path))), Is.Empty);
    }

    [Test]
    [Platform("Linux")]
    public async Task A_real_server_can_read_its_own_disk_but_not_that_of_another()
    {
        using var folder = new ScratchFolder();
        foreach (string disk in (string[])["own", "other"])
            File.WriteAllText(Path.Combine(Directory.CreateDirectory($"{folder.Path}/{disk}").FullName, "note"), "");
        string source = $$"""
            public sealed class Theirs : Labs.Echo.IEcho
            {
                public Theirs(Labs.Framework.INode node) => throw new InvalidOperationException($"<{Read("own")}{Read("other")}>");
                public string Say(string text) => text;
                private static string Read(string disk) => Try(disk, () => File.ReadAllText($"{{folder.Path}}/{disk}/note"));
                {{Attempts}}
            }
            """;
        var suite = new LabCatalog(LabsProcess.Root).LoadSuite("echo");
        var compiled = RoslynCompiler.CompileLab(suite.Suite.Lab, [new("A.cs", Encoding.UTF8.GetBytes(source))], suite.Files.Contracts);
        string server = Deployment.ServerAddress(0);
        var config = new NodeConfig(suite.Files, [compiled.Image], new Dictionary<string, int> { [server] = FreePort() }, new byte[32])
        {
            Address = server,
            Disk = $"{folder.Path}/own",
            Options = new ServiceOptions(Servers: 1, Reads: null),
        };
        var failure = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);

        using var process = new NodeProcess(config, (_, report) =>
        {
            if (report is null or { Failure: not null }) failure.TrySetResult(report?.Failure?.Message);
        });

        Assert.That(await failure.Task, Does.Contain(ThisKernel.Landlock >= 1 ? "<own >" : "<own other >"));

        static int FreePort()
        {
            using var listener = new TcpListener(IPAddress.Loopback, 0);
            listener.Start();
            return ((IPEndPoint)listener.LocalEndpoint).Port;
        }
    }

    [Test]
    [Platform("Linux")]
    public void A_secret_gets_a_warning_only_if_submissions_can_read_its_folder()
    {
        using var submission = EchoSubmission.Saying("return text;");
        string beside = Path.Combine(submission.Folder, "secret"), linked = Path.Combine(submission.Folder, "linked");
        File.WriteAllText(beside, "0123456789abcdef0123");
        // Any small file can be a secret.
        Links.Create(linked, Path.Combine(AppContext.BaseDirectory, "labs.runtimeconfig.json"));

        Assert.That(submission.Grade("--seed-secret", "secret").Error, Is.Empty);
        Assert.That(
            submission.Grade("--seed-secret", "linked").Error,
            Does.StartWith("Warning: the sandbox can't hide the secret linked, because").And.Contain(AppContext.BaseDirectory));
    }

    [Test]
    public void A_heap_limit_that_is_too_small_for_the_runtime_is_refused()
    {
        var kind = new ChildKind(WorkerProcess.Verb, WorkerJson.Default);

        Assert.Throws<ArgumentOutOfRangeException>(() => new ChildProcess<TrialReport>(kind, 47L * 1024 * 1024).Dispose());
    }

    [Test]
    [Category("Thorough")]
    public void The_sandbox_is_reported_and_a_missing_part_fails_a_strict_grade()
    {
        using var submission = EchoSubmission.Saying("return text;");

        var (outcome, json) = submission.GradeToFile("--trials", "1");
        var strict = submission.Grade("--trials", "1", "--require-isolation");

        Assert.That(json, Does.Contain("\"walls\": [\n    \"memory\",\n    \"environment\""));
        bool lacksOne = !OperatingSystem.IsLinux() || !ThisKernel.Offers.HasFlag(ProcessSandbox.Expected);
        Assert.That(outcome.Output.Contains("This system lacks parts of the sandbox: ", StringComparison.Ordinal), Is.EqualTo(lacksOne));
        Assert.That(strict.Status, Is.EqualTo(lacksOne ? 3 : outcome.Status), strict.Error);
    }
}
