using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Labs.Checking;
using Labs.Grader.Grading;
using Labs.Grader.Running;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Tests the command <c>run</c>, which starts servers and clients as real processes.</summary>
[Category("Thorough")]
public sealed class RunTests
{
    [Test]
    public void Killed_servers_keep_their_disks_even_in_the_next_run()
    {
        using var folder = new ScratchFolder();
        string[] arguments = ["echo", "--servers", "2", "--data", folder.Path];

        using var first = new PromptProcess(arguments);
        first.Type("put x to be", "\ndone (");
        int status = first.End("kill 0", "status", "start all", "get x", "pause 1", "pause 1", "cut 0 1", "sart 0", "wait NaN", "quit");
        var second = LabsProcess.RunScript(LabsProcess.Root, arguments, "get x");

        Assert.That(first.Output, Does.Match(@"\nserver 0 is down\nserver 1 keeps 0 values\nx = to be \([0-9.]+ ms\)\n"));
        Assert.That(first.Output, Does.EndWith("""

            server 1 is already paused
            'cut' is refused, because echo need not survive it: its servers don't know each other; it survives kill, pause
            unknown command 'sart'; did you mean 'start'?
            'NaN' is not a valid time; write seconds, at most 3600

            """));
        Assert.That(status, Is.EqualTo(2), "a script with a wrong command");
        Assert.That(second.Output, Does.Match(@"\nx = to be \([0-9.]+ ms\)\n$"));
        Assert.That((second.Status, second.Error), Is.EqualTo((0, "")));
    }

    [Test]
    public void A_folder_for_disks_may_have_a_hidden_file_and_counts_its_runs()
    {
        using var folder = new ScratchFolder();
        folder.Write(".DS_Store", "");

        for (int run = 1; run <= 12; run++)
        {
            using var disks = DiskFolder.Open(folder.Path, "echo", 1);
            Assert.That(disks.Number, Is.EqualTo(run));
        }
    }

    [Test]
    [Category("Long")]
    public void The_command_history_confirms_the_verdict_of_a_run_with_faults()
    {
        using var folder = new ScratchFolder();

        var outcome = LabsProcess.RunIn(
            folder.Path, "run", "echo", "--servers", "1", "--clients", "3", "--duration", "6s", "--faults", "kill,pause",
            "--history", "h.jsonl", "--json", "run.json");
        var again = LabsProcess.RunIn(folder.Path, "history", "h.jsonl");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")), outcome.Output);
        Assert.That(outcome.Output, Does.Match(@"\nOK: [0-9,]+ operations on [0-9,]+ keys?, linearizable as kv; "));
        Assert.That((again.Status, again.Error), Is.EqualTo((0, "")));
        using var json = JsonDocument.Parse(folder.Read("run.json"));
        Assert.That(json.RootElement.GetProperty("operations").GetInt32(), Is.GreaterThan(100));
        Assert.That(json.RootElement.GetProperty("faults").GetArrayLength(), Is.GreaterThan(0));
    }

    [Test]
    [Category("Long")]
    public void Wrong_answers_fail_the_run_and_exceptions_are_reported_with_their_line()
    {
        using var submission = EchoSubmission.Saying(
            "if (++_said == 40) throw new InvalidOperationException(\"enough\"); return _said == 20 ? \"no\" : text;", "private int _said;");

        var outcome = LabsProcess.RunIn(
            submission.Folder, "run", "echo", "--submission", EchoSubmission.Name, "--servers", "1", "--clients", "2", "--duration", "5s");

        Assert.That(outcome.Status, Is.EqualTo(1), outcome.Error);
        Assert.That(outcome.Output, Does.Match(@"\s+server 0 threw InvalidOperationException from .*: enough\n +at Theirs\.Say\(String text\) in .*Theirs\.cs:line 7\n"));
        Assert.That(outcome.Output, Does.Match(@"\nILLEGAL: [0-9,]+ operations on [0-9,]+ keys?, not linearizable as kv: "));
        string history = outcome.Output.Split("\nThe history is in ")[1].Split(".\n")[0];
        Assert.That(history, Does.Exist);
        Directory.Delete(Path.GetDirectoryName(history)!, recursive: true);
    }

    [Test]
    public void A_client_that_fails_in_its_constructor_is_reported()
    {
        // The client is alone in its group, and the servers are two.
        using var submission = EchoSubmission.Saying("return text;", "private readonly int _one = 1 / (node.GroupSize - 1);");

        var outcome = LabsProcess.RunIn(
            submission.Folder, "run", "echo", "--submission", EchoSubmission.Name, "--servers", "2", "--clients", "1", "--duration", "1s");

        Assert.That(outcome.Status, Is.EqualTo(2), outcome.Error);
        Assert.That(outcome.Error, Does.StartWith("labs: client 0 threw DivideByZeroException from its constructor: "));
    }

    [Test]
    [Platform("Linux")]
    [Category("Long")]
    public void No_process_outlives_the_command_not_even_a_paused_one()
    {
        using var prompt = new PromptProcess("echo", "--servers", "2");
        prompt.Type("pause 1", "quit.");
        prompt.Type("status", "server 1 is paused");
        int[] children = prompt.Children;

        prompt.Kill();

        Assert.That(children, Has.Length.EqualTo(3), "two servers and the clients");
        Assert.That(() => children.Count(child => File.Exists($"/proc/{child}/status")), Is.Zero.After(10_000, 50));
    }

    [Test]
    [Platform("Linux")]
    public void A_server_can_write_only_to_its_disk_and_connect_only_within_its_run()
    {
        Assume.That(ThisKernel.Landlock, Is.AtLeast(4), "This kernel can't restrict files and TCP ports: not tested.");
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        using var disks = DiskFolder.Open(null, "echo", 1);
        // The rules would refuse this code.
        using var submission = EchoSubmission.Saying(
            $$"""
            return Try(() => File.WriteAllText("{{disks.Path}}/outside", ""))
                + Try(() => new System.Net.Sockets.TcpClient().Connect("127.0.0.1", {{((IPEndPoint)listener.LocalEndpoint).Port}}))
                + Try(() => File.WriteAllText("{{disks.Of("server/0")}}/inside", ""));
            """,
            """
            private static string Try(Action act)
            {
                try
                {
                    act();
                    return "open ";
                }
                catch (Exception error)
                {
                    return error.GetType().Name + " ";
                }
            }
            """);
        var catalog = new LabCatalog(LabsProcess.Root);
        var suite = catalog.LoadSuite("echo");
        var files = new SubmissionLocator(catalog, suite.Suite.Lab).Read(submission.PathOf("")).Files;
        var loaded = LoadedSubmission.Compile(suite, "theirs", files, below: []);
        var request = new RunRequest(suite, BuiltSuite.LoadDeployment(suite.Files)!, loaded, Servers: 1, Clients: 1);
        using var service = new RunningService(request, disks, _ => { }, _ => { }, (_, _) => { }, CancellationToken.None);

        service.AskAsync(new Operation(0, OperationKind.Put, "x", 0, null) { Value = "1" }).Wait(60_000);
        var read = service.AskAsync(new Operation(0, OperationKind.Get, "x", 0, null));

        Assert.That(read.Wait(60_000), Is.True);
        Assert.That(read.Result.Value, Is.EqualTo("UnauthorizedAccessException SocketException open "));
    }
}
