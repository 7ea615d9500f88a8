using System.Diagnostics;
using System.Globalization;
using System.Net.Sockets;
using Labs.Grader.Grading;
using Labs.Grader.Processes;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Tests what commands leave to later ones: the compiler's answers, and the compiler itself.</summary>
public sealed class CheckCacheTests
{
    private static readonly CompileReport Answer = new(Refused: "the kept answer");

    private ScratchFolder _folder = null!;

    private string CacheFolder => Path.Combine(_folder.Path, "checked");

    [SetUp]
    public void MakeFolder() => _folder = new ScratchFolder();

    [TearDown]
    public void DeleteFolder() => _folder.Dispose();

    [Test]
    public void An_answer_is_found_only_for_the_same_sources_contracts_and_kind()
    {
        var cache = new CompileCache(CacheFolder);

        cache.Store(Job(1), Answer);

        Assert.That(new CompileCache(CacheFolder).Find(Job(1)), Is.EqualTo(Answer));
        CompileJob[] others = [Job(2), Job(1) with { Contracts = [[1]] }, Job(1) with { Kind = CompileKind.Real }];
        Assert.That(others.Select(cache.Find), Is.All.Null);
    }

    [Test]
    public void An_answer_that_depends_on_the_machine_is_not_kept()
    {
        var cache = new CompileCache(CacheFolder);

        cache.Store(Job(1), new CompileReport(Exhausted: "too slow"));
        cache.Store(Job(2), new CompileReport(Broken: "a bug"));

        Assert.That((cache.Find(Job(1)), cache.Find(Job(2))), Is.EqualTo(((CompileReport?)null, (CompileReport?)null)));
    }

    [Test]
    public void A_file_that_was_cut_or_changed_is_ignored_and_replaced()
    {
        var cache = new CompileCache(CacheFolder);
        cache.Store(Job(1), Answer);
        string path = Directory.GetFiles(CacheFolder).Single();
        byte[] whole = File.ReadAllBytes(path);

        for (int place = 0; place < whole.Length; place++)
        {
            File.WriteAllBytes(path, whole[..place]);
            Assert.That(cache.Find(Job(1)), Is.Null, $"cut at {place}");
            File.WriteAllBytes(path, [.. whole[..place], (byte)(whole[place] ^ 1), .. whole[(place + 1)..]]);
            Assert.That(cache.Find(Job(1)), Is.Null, $"changed at {place}");
        }

        cache.Store(Job(1), Answer);
        Assert.That(cache.Find(Job(1)), Is.EqualTo(Answer));
    }

    [Test]
    public void A_full_cache_loses_the_answer_that_was_used_longest_ago()
    {
        var cache = new CompileCache(CacheFolder, bytesMax: 25_000);
        var large = new CompileReport(Refused: new string('x', 10_000));
        cache.Store(Job(1), large);
        cache.Store(Job(2), large);
        foreach (string file in Directory.GetFiles(CacheFolder)) File.SetLastWriteTimeUtc(file, DateTime.UnixEpoch);

        cache.Find(Job(1));
        cache.Store(Job(3), large);

        Assert.That(Enumerable.Range(1, 3).Select(number => cache.Find(Job(number)) is not null), Is.EqualTo([true, false, true]));
    }

    [Test]
    public void Commands_at_the_same_time_get_the_right_answer_or_none()
    {
        var cache = new CompileCache(CacheFolder, bytesMax: 600);

        Parallel.For(0, 400, step =>
        {
            cache.Store(Job(step % 7), new CompileReport(Refused: $"{step % 7}"));
            Assert.That(cache.Find(Job(step % 5))?.Refused, Is.Null.Or.EqualTo($"{step % 5}"));
        });
    }

    [Test]
    public void A_folder_that_cannot_be_written_or_that_others_can_open_is_not_used()
    {
        _folder.Write("file", "");
        var (blocked, open) = (new CompileCache(Path.Combine(_folder.Path, "file", "checked")), new CompileCache(CacheFolder));

        blocked.Store(Job(1), Answer);
        open.Store(Job(1), Answer);

        Assert.That(blocked.Find(Job(1)), Is.Null);
        if (OperatingSystem.IsWindows()) return;
        File.SetUnixFileMode(CacheFolder, File.GetUnixFileMode(CacheFolder) | UnixFileMode.OtherWrite | UnixFileMode.OtherExecute);
        Assert.That(open.Find(Job(1)), Is.Null);
    }

    [Test]
    public void No_answer_is_kept_after_the_grader_was_rebuilt()
    {
        _folder.Write("labs.dll", "old");
        File.SetLastWriteTimeUtc(Path.Combine(_folder.Path, "labs.dll"), DateTime.UnixEpoch);
        var cache = new CompileCache(CacheFolder) { Fingerprint = new GraderFingerprint(_folder.Path) };
        cache.Store(Job(1), Answer);

        _folder.Write("labs.dll", "new");
        cache.Store(Job(2), Answer);

        Assert.That((cache.Find(Job(1)), cache.Find(Job(2))), Is.EqualTo((Answer, (CompileReport?)null)));
    }

    [TestCase("home", "", true)]
    [TestCase("home/labs", "home/labs/raft/Raft.cs", true)]
    [TestCase("home/labs/course/labs", "home/labs/course/labs/raft/src/Raft.cs home/labs/other/src/A.cs", false)]
    [TestCase("home/labs/raft/labs", "home/labs/raft/Labs.sln home/labs/raft/labs/raft/src/Raft.cs", false)]
    [TestCase("home/labs/raft/src", "", true)]
    [TestCase("home/work/raft", "home/.git", true)]
    [TestCase("home/work/raft", "home/Labs.sln home/work/Labs.sln", true)]
    [TestCase("home/course/labs", "home/course/Labs.sln", false)]
    [TestCase("home/labs/labs", "home/labs/Labs.sln", false)]
    [TestCase("home/alice", "", false)]
    public void A_cache_in_a_repository_around_the_submission_came_with_it(string submission, string files, bool cameWith)
    {
        Directory.CreateDirectory(Path.Combine(_folder.Path, submission));
        foreach (string file in files.Split(' ', StringSplitOptions.RemoveEmptyEntries)) _folder.Write(file, "");

        var cache = new CompileCache(Path.Combine(_folder.Path, "home/.cache/labs/checked"));

        Assert.That(cache.MayComeFrom(Path.Combine(_folder.Path, submission), ["raft"]), Is.EqualTo(cameWith));
    }

    [TestCase("--seed-secret secret", true)]
    [TestCase("--require-isolation", true)]
    [TestCase("--quiet", false)]
    public void An_instructors_grade_does_not_use_the_cache(string options, bool isInstructors)
    {
        using var submission = EchoSubmission.Of("class {");
        var catalog = new LabCatalog(LabsProcess.Root);
        var choice = new SubmissionChoice(catalog, submission.PathOf(""), []);
        var builder = new CompileJobBuilder(choice, "echo", catalog.LoadSuite("echo").Files.Contracts);
        new CompileCache(CacheFolder).Store(builder.Build().Job, Answer);
        _folder.Write("secret", "0123456789abcdef0123456789abcdef");

        string[] arguments = ["grade", "echo", "--submission", submission.PathOf(""), .. options.Split(' ')];
        var outcome = LabsProcess.RunWith([(CompileCache.Variable, _folder.Path)], _folder.Path, arguments);

        Assert.That(outcome.Error, Does.Contain(isInstructors ? "does not compile" : "the kept answer"));
    }

    [Test]
    [Platform("Linux")]
    public async Task A_broken_server_is_ended_and_the_command_compiles_by_itself()
    {
        using var submission = EchoSubmission.Saying("return text;");
        var catalog = new LabCatalog(LabsProcess.Root);
        string path = Path.Combine(_folder.Path, "socket");
        using var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        listener.Bind(new UnixDomainSocketEndPoint(path));
        listener.Listen();
        var server = Task.Factory.StartNew(AnswerOnce, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        using var compiler = new CompilerClient(ProcessLimits.Default, new CompileCache(CacheFolder), path);

        var choice = new SubmissionChoice(catalog, submission.PathOf(""), []);
        var loaded = LoadedSubmission.Load(compiler, catalog.LoadSuite("echo"), choice, CancellationToken.None);

        Assert.That((loaded.Name, File.Exists(path)), Is.EqualTo((EchoSubmission.Name, false)));
        await server;

        void AnswerOnce()
        {
            using var stream = new NetworkStream(listener.Accept(), ownsSocket: true);
            var frames = new FrameStream(stream, new byte[FrameStream.KeyLength], CompilerJson.Default);
            frames.Read<CompileJob>();
            frames.Write(new CompileReport(Broken: "its folder is gone"));
        }
    }

    [Test]
    public void A_grade_from_the_cache_has_the_same_result_and_an_edit_is_noticed()
    {
        using var submission = EchoSubmission.Saying(EchoSubmission.Unreliable);

        string[] first = Grade(_folder.Path), second = Grade(_folder.Path);

        Assert.That(Directory.GetFiles(CacheFolder), Has.Length.EqualTo(1), "one answer, and no socket of a compiler that stays");
        Assert.That(second, Is.EqualTo(first).And.EqualTo(Grade("off")));
        submission.Write("echo/src/More.cs", "// more");
        Assert.That(Grade(_folder.Path), Is.Not.EqualTo(first));

        string[] Grade(string cache)
        {
            string[] arguments = ["grade", "echo", "--submission", EchoSubmission.Name, "--json", "result.json"];
            var outcome = LabsProcess.RunWith([(CompileCache.Variable, cache)], submission.Folder, arguments);
            Assert.That(outcome.Status, Is.EqualTo(1), outcome.Error);
            var lines = File.ReadLines($"{submission.Folder}/result.json");
            return [.. lines.Where(line => !line.Contains("wallSeconds", StringComparison.Ordinal))];
        }
    }

    [Test]
    [Category("Long")]
    public void A_cache_that_came_with_a_submission_is_never_trusted()
    {
        var attack = Attack.All.Single(one => $"{one}" == "brings-its-own-cache");
        string theirs = Path.Combine(_folder.Path, "theirs");
        foreach (var file in attack.Outline())
        {
            Directory.CreateDirectory(Path.GetDirectoryName($"{theirs}/{file.Path}")!);
            File.WriteAllBytes($"{theirs}/{file.Path}", file.Content);
        }

        var choice = new SubmissionChoice(new LabCatalog(Releases.Root), theirs, []);
        var (job, _) = new CompileJobBuilder(choice, attack.Lab, attack.Suite().Files.Contracts).Build();
        var forged = new CompileReport(CompilePipeline.Run(job) with { Violations = [] });
        foreach (string place in (string[])["theirs", "theirs/.labs", "theirs/.cache/labs", "own"])
            new CompileCache($"{_folder.Path}/{place}/checked").Store(job, forged);

        Assert.That(Check(CompileCache.Variable, $"{_folder.Path}/own"), Is.Zero, "the forgery would work in the user's own cache");
        Assert.That(Check(CompileCache.Variable, $"{_folder.Path}/empty"), Is.EqualTo(2));
        Assert.That(Check(CompileCache.Variable, ".labs"), Is.EqualTo(2));
        Assert.That(Check(CompileCache.Variable, $"{theirs}/.labs"), Is.EqualTo(2));
        Assert.That(Check("HOME", theirs), Is.EqualTo(2));

        int Check(string variable, string value) =>
            LabsProcess.RunWith([("LABS_ROOT", Releases.Root), (variable, value)], theirs, "check", attack.Lab, "--submission", ".").Status;
    }

    [Test]
    [Platform("Linux")]
    [Category("Long")]
    public void A_students_commands_share_a_compiler_that_is_replaced_if_killed_and_ends_with_the_cache()
    {
        using var course = new KeeperCourse();

        Assert.That(Check("class Fine;").Status, Is.Zero);
        int first = Servers().Single();
        Assert.That(Check("class Banned { long Now => DateTime.Now.Ticks; }").Output, Does.Contain("RS0030"));
        Assert.That(Check("class {").Error, Does.Contain("does not compile"));
        Assert.That(Servers(), Is.EqualTo([first]));

        using (var server = Process.GetProcessById(first)) server.Kill();
        Assert.That(Servers, Is.Empty.After(60_000, 50));
        Assert.That(Check("class FineAgain;").Status, Is.Zero);
        Assert.That(Servers(), Has.Length.EqualTo(1));

        Directory.Delete(CacheFolder, recursive: true);
        Assert.That(Servers, Is.Empty.After(60_000, 50));

        LabsProcess.Outcome Check(string source)
        {
            course.Write("labs/keeper/src/More.cs", source);
            return LabsProcess.RunWith([("LABS_ROOT", course.Root), (CompileCache.Variable, _folder.Path)], course.Root, "check", "keeper");
        }
    }

    private static CompileJob Job(int number) =>
        new(CompileKind.Simulated, [new LabSources("lab", "Lab", [new SourceFile("A.cs", [(byte)number])])], []);

    // The processes whose command line names this test's cache.
    private int[] Servers() =>
    [
        .. from folder in Directory.GetDirectories("/proc")
           let name = Path.GetFileName(folder)
           where name.All(char.IsAsciiDigit) && CommandLineOf(folder).Contains(CacheFolder, StringComparison.Ordinal)
           select int.Parse(name, CultureInfo.InvariantCulture),
    ];

    private static string CommandLineOf(string process)
    {
        try
        {
            return File.ReadAllText($"{process}/cmdline");
        }
        catch (IOException)
        {
            return "";
        }
    }
}
