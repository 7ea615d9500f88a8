using System.Buffers;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Labs.Grader.Authoring;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Checks that a handout contains everything that students need, and no solution.</summary>
/// <remarks><c>.ci/packages</c> installs and uses the packages, and searches the binary files.</remarks>
public sealed class HandoutTests
{
    private static readonly string Repository = Labs.Testing.Repository.RootAbove(AppContext.BaseDirectory)!;

    private ScratchFolder _folder = null!;
    private SortedDictionary<string, byte[]> _files = null!;

    private string Students => Path.Combine(_folder.Path, "students");

    [OneTimeSetUp]
    public void HandOut()
    {
        _folder = new ScratchFolder();
        CommandHost.BuildSuites(_ => true);
        var outcome = Run(Repository, Students, "--labs", "all");
        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
        Assert.That(outcome.Output, Does.Not.Contain("Check before you publish"));
        _files = Read(Students);
    }

    [OneTimeTearDown]
    public void DeleteFolder() => _folder.Dispose();

    [Test]
    public void A_handout_contains_the_labs_the_API_and_the_packages()
    {
        string[] wanted =
        [
            "README.md", "AGENTS.md", "lab", "lab.cmd", "Labs.sln", "LICENSE", "global.json", "Directory.Build.props", "nuget.config",
            ".gitattributes", ".gitignore", ".editorconfig", ".runsettings",
            ".github/workflows/classroom.yml", ".github/grade", ".github/begun", ".devcontainer/devcontainer.json", ".vscode/tasks.json",
            "framework/Labs.Framework/INode.cs", "framework/Labs.Framework/BannedSymbols.txt", "handout.json", "labs/README.md",
        ];
        Assert.That(_files.Keys, Is.SupersetOf(wanted));
        Assert.That(File.ReadAllText(Path.Combine(Students, ".editorconfig")), Does.Contain("[*]\ncharset = utf-8\n"));
        Assert.That(File.ReadAllText(Path.Combine(Students, "Labs.sln")), Does.Contain(@"raft\README.md").And.Contain(@"\INode.cs"));
        Assert.That(_files.Keys, Is.SupersetOf(PackageSet.Ids.Except([PackageSet.ToolId]).Select(id => $"course/packages/{id}.0.nupkg")));
        Assert.That(CourseLayout.VersionIn(Students), Does.Match("-h[0-9a-f]{10}$"));
        Assert.That(_files.Keys.Where(path => path.EndsWith(".csproj", StringComparison.Ordinal)), Has.All.StartsWith("labs/"));
        foreach (string lab in Directory.EnumerateDirectories(Path.Combine(Repository, "labs")).Select(path => Path.GetFileName(path)!))
        {
            foreach (string part in (string[])["README.md", "lab.json", "api/", "src/", "tests/"])
                Assert.That(_files.Keys, Has.Some.StartsWith($"labs/{lab}/{part}"));
        }
    }

    [Test]
    public void No_file_is_too_large_for_a_template_on_GitHub()
    {
        Assert.That(_files.Where(file => file.Value.Length >= 10_000_000).Select(file => file.Key), Is.Empty);
        Assert.That(PiecesOfTool().Count(), Is.InRange(1, 9), "the launchers join at most nine pieces");
    }

    // MSBuild would not copy an assembly with the same size and date.
    [Test]
    public void The_files_of_another_version_of_a_package_have_another_date()
    {
        var package = new Package("Any", "Any.", [new SourceFile("lib/Any.dll", [1])]);

        var dates = ((string[])["1.3.0-h0123456789", "1.3.0-h012345678a", "1.3.0"]).Select(version =>
        {
            using var archive = new ZipArchive(new MemoryStream(package.ToFile(version).Content));
            return archive.GetEntry("lib/Any.dll")!.LastWriteTime.DateTime;
        });

        Assert.That(dates.Append(new DateTime(2000, 1, 1)), Is.Unique.And.All.LessThan(new DateTime(2020, 1, 1)));
    }

    [Test]
    public void No_handed_out_file_has_the_name_of_an_instructors_file()
    {
        // The framework and the grader use some of the same terms, such as Operation.
        var open = new[] { "labs", "framework", "grader/Classes" }
            .SelectMany(folder => Directory.EnumerateFiles(Path.Combine(Repository, folder), "*", SearchOption.AllDirectories))
            .Select(Path.GetFileName)
            .ToHashSet();
        string[] secret = [.. Solutions().Select(path => Path.GetFileName(path)!).Where(name => !open.Contains(name)).Distinct()];

        Assert.That(secret, Has.Length.GreaterThan(50), "otherwise this test proves nothing");
        Assert.That(_files.Keys.Select(path => Path.GetFileName(path)!).Intersect(secret), Is.Empty);
    }

    [Test]
    public void No_handed_out_text_names_the_solutions_folder_or_a_mutant()
    {
        string folder = Path.GetFileName(Directory.EnumerateDirectories(Repository, "solutions-*").Single())!;
        string[] mutants =
        [
            .. Solutions().Where(path => path.EndsWith(".mutant", StringComparison.Ordinal))
                .Select(path => Path.GetFileNameWithoutExtension(path)!),
        ];

        var words = SearchValues.Create([.. mutants, folder], StringComparison.Ordinal);
        var found =
            from file in Texts()
            let place = file.Text.AsSpan().IndexOfAny(words)
            where place >= 0
            select $"{file.Path}: {file.Text[place..].Split('\n')[0]}";
        Assert.That(found, Is.Empty);
    }

    [Test]
    public void No_handed_out_file_has_more_than_a_few_statements_of_a_solution()
    {
        var secret = Solutions().SelectMany(File.ReadLines)
            .Select(line => line.Trim())
            .Where(line => line.Length >= 30 && line.EndsWith(';'))
            .ToHashSet();

        Assert.That(secret, Has.Count.GreaterThan(200), "otherwise this test proves nothing");
        var shared = Texts()
            .Select(file => (file.Path, Count: file.Text.Split('\n').Select(line => line.Trim()).Distinct().Count(secret.Contains)));
        Assert.That(shared.Where(file => file.Count > 8), Is.Empty);
    }

    [Test]
    public void A_handout_has_no_build_folders_and_programs_only_in_one_folder()
    {
        Assert.That(
            _files.Where(file => file.Value.Contains((byte)0)).Select(file => file.Key), Has.All.StartsWith("course/").Or.EndsWith(".png"));
        Assert.That(_files.Keys.Where(path => path.Split('/').Any(part => part is "bin" or "obj")), Is.Empty);
    }

    [Test]
    public void The_solution_file_lists_exactly_the_projects_in_the_handout()
    {
        string solution = Encoding.UTF8.GetString(_files["Labs.sln"]);
        var named = Regex.Matches(solution, @"""([^""]+\.csproj)""").Select(match => match.Groups[1].Value.Replace('\\', '/'));
        var ids = Regex.Matches(solution, @"^Project\(.*""\{(?<id>[^}]+)\}""", RegexOptions.Multiline | RegexOptions.ExplicitCapture)
            .Select(match => match.Groups["id"].Value)
            .ToHashSet();
        string configurations = solution[solution.IndexOf("ProjectConfigurationPlatforms", StringComparison.Ordinal)..];

        Assert.That(named, Is.EquivalentTo(_files.Keys.Where(path => path.EndsWith(".csproj", StringComparison.Ordinal))));
        Assert.That(
            Regex.Matches(configurations, @"\{([0-9A-F-]{36})\}").Select(match => match.Groups[1].Value).Distinct(), Is.SubsetOf(ids));
    }

    [Test]
    public void The_solution_filter_of_a_lab_contains_the_labs_that_it_needs()
    {
        string filter = Encoding.UTF8.GetString(_files["labs/shard-kv/shard-kv.slnf"]);

        var labs = Regex.Matches(filter, @"""labs\\\\([a-z-]+)").Select(match => match.Groups[1].Value).Distinct();
        Assert.That(labs, Is.EquivalentTo(["raft", "kv-raft", "shard-kv"]));
    }

    [Test]
    public void Every_link_in_the_documents_leads_to_a_file_in_the_handout()
    {
        var broken =
            from file in Texts()
            where file.Path.EndsWith(".md", StringComparison.Ordinal)
            from link in Regex.Matches(file.Text, @"\]\(([^)\s]+)\)").Select(match => match.Groups[1].Value.Split('#')[0])
            where link.Length > 0 && !link.Contains(':') && !Path.Exists(Path.Combine(Students, Path.GetDirectoryName(file.Path)!, link))
            select $"{file.Path} links to {link}";

        Assert.That(broken, Is.Empty);
    }

    // A course can leave out any of the other labs. Only the first command is rewritten for each handout.
    [Test]
    public void A_command_in_a_page_names_only_the_lab_of_that_page()
    {
        string labs = string.Join('|', new LabCatalog(Repository).Labs());
        var others =
            from file in Texts()
            where file.Path.EndsWith(".md", StringComparison.Ordinal)
            from command in Regex.Matches(file.Text, $@"(?:(?:\./lab|[` ]labs) [a-z]+ |dotnet \w+ labs/)({labs})(?![\w-])")
            where !file.Path.StartsWith($"labs/{command.Groups[1].Value}/", StringComparison.Ordinal)
            select $"{file.Path}: {command.Value}";

        Assert.That(others, Is.EquivalentTo(["README.md: ./lab grade kv-server", "labs/README.md: ./lab grade kv-server"]));
    }

    [Test]
    public void Students_get_the_rules_that_are_checked_even_if_the_page_is_old()
    {
        const string Page = "labs/kv-server/README.md";
        var course = Copy("rules");
        string path = Path.Combine(course.Root, Page);
        string current = File.ReadAllText(path);
        File.WriteAllText(path, current.Replace("-->\n| rule | what must hold |", "-->\n\n| rule   | what must hold |\n| old | Old. |"));
        var files = new CourseFiles(course);

        Assert.That(files.Collect(["kv-server"]).Single(file => file.Path == Page).Text(), Is.EqualTo(current));
        Assert.That(files.Warnings.Single(), Does.Contain("labs rules kv-server --write"));
        File.WriteAllText(path, current.Replace("<!-- rules: B -->", ""));
        Assert.That(Refusal(course), Does.StartWith($"{Page} has a table of rules without a line"));
    }

    [Test]
    public void Students_get_their_own_pages_but_not_those_of_instructors() => Assert.That(
        _files.Keys,
        Does.Contain("labs/SCENARIOS.md").And.Contain("grader/reference/questions.md").And.No.Member("grader/reference/classes.md"));

    [Test]
    [Category("Long")]
    public void Handouts_are_reproducible_even_from_a_handout()
    {
        string other = Path.Combine(_folder.Path, "other");

        var outcome = Run(Students, other);

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
        Assert.That(Modes(other), Is.EqualTo(Modes(Students)));
        Assert.That(Hashes(Read(other)), Is.EqualTo(Hashes(_files)));
    }

    [Test]
    public void A_folder_with_a_students_work_is_not_overwritten()
    {
        using var theirs = new ScratchFolder();
        string source = _files.Keys.First(path => Regex.IsMatch(path, @"^labs/[^/]+/src/.+\.cs$"));
        Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(theirs.Path, source))!);
        theirs.Write(source, "// my work");

        Assert.That(
            () => FileSetWriter.Write(theirs.Path, [.. _files.Select(file => new SourceFile(file.Key, file.Value))]),
            Throws.TypeOf<InputException>().With.Message.Contains($"contains {source}, which is not part of this handout"));
        Assert.That(Read(theirs.Path).Keys, Is.EqualTo([source]));
        Assert.That(theirs.Read(source), Is.EqualTo("// my work"));
    }

    [Test]
    public void A_skeleton_that_contains_a_solution_is_not_handed_out()
    {
        // A handout is a repository, too. With solutions beside it, it becomes an instructor's repository again.
        var course = Copy("leak");
        string skeleton = _files.Keys.First(path => Regex.IsMatch(path, @"^labs/kv-server/src/.+\.cs$"));
        string solved = string.Join('\n', Enumerable.Range(0, 6).Select(i => $"        var secret{i} = ComputeTheSolution(number: {i});"));
        FileSetWriter.Write(course.Root, [SourceFile.OfText("solutions-any/Solved.cs", solved)], isAlone: false);

        Assert.That(new CourseFiles(course).Collect(["kv-server"]), Is.Not.Empty);
        File.AppendAllText(Path.Combine(course.Root, skeleton), solved);
        Assert.That(Refusal(course), Is.EqualTo($"{skeleton} contains 6 statements of a reference solution; restore the skeleton"));
    }

    [TestCase("README.md")]
    [TestCase("src/Labs.KvServer.csproj")]
    [TestCase("api/Labs.KvServer.Api.csproj")]
    public void An_incomplete_lab_is_not_handed_out(string missing)
    {
        var course = Copy(Path.GetFileName(missing));
        File.Delete(Path.Combine(course.LabsFolder, "kv-server", missing));

        Assert.That(Refusal(course), Does.Contain("is missing, so the handout would be incomplete"));
    }

    [Test]
    public void Changed_points_need_no_build_but_a_changed_scenario_does()
    {
        var course = Copy("changes");
        string lab = Path.Combine(course.LabsFolder, "kv-server"), stamp = SuiteInputs.HashOf(course.LabsFolder, "kv-server");
        File.WriteAllText(
            Path.Combine(lab, "lab.json"), File.ReadAllText(Path.Combine(lab, "lab.json")).Replace("\"points\": ", "\"points\": 1"));
        foreach (string file in Directory.GetFiles(Path.Combine(lab, "tests")))
            File.WriteAllText(file, File.ReadAllText(file).ReplaceLineEndings("\r\n"));
        File.WriteAllText(Path.Combine(lab, "src", "Mine.cs"), "// mine");

        var suite = course.LoadSuite("kv-server");

        // On Windows, commands load a copy of the handout's build.
        Assert.That(suite.Files.Assembly, Does.StartWith(Path.Combine(course.Root, OperatingSystem.IsWindows() ? ".labs" : "course")));
        Assert.That(suite.Suite.Scenarios.Select(scenario => scenario.Points), Has.All.AtLeast(10));
        File.WriteAllText(Path.Combine(lab, "tests", "More.cs"), "// more");
        Assert.That(SuiteInputs.HashOf(course.LabsFolder, "kv-server"), Is.Not.EqualTo(stamp));
    }

    [Test]
    public void An_example_that_does_not_compile_is_not_handed_out()
    {
        var course = Copy("example");
        FileSetWriter.Write(course.Root, [SourceFile.OfText("labs/kv-server/my-tests/Old.cs", "class Old : Removed;")], isAlone: false);

        var outcome = Run(course.Root, "stale", "--feed", "https://feed.example/index.json");

        Assert.That(outcome.Status, Is.EqualTo(2));
        Assert.That(outcome.Error, Does.Contain("a broken example in labs/kv-server/my-tests").And.Contain("my-tests/Old.cs:1:13: error CS0246"));
        Assert.That(Directory.Exists(Path.Combine(_folder.Path, "stale")), Is.False);
    }

    [Test]
    public void A_dropped_part_gives_no_points_and_must_not_be_needed()
    {
        var course = Copy("dropped");
        string path = Path.Combine(course.LabsFolder, "kv-server", "lab.json");
        string[] lines = File.ReadAllLines(path);
        File.WriteAllLines(path, lines.Where(line => !line.Contains("\"name\": \"B\"")));

        Assert.That(Refusal(course), Does.StartWith("Students need the dropped part B of kv-server for part C of kv-server. Restore part B"));

        // The instructor has the part's section, and only the suite knows which scenarios belong to it.
        File.WriteAllLines(path, lines.Where(line => !line.Contains("\"name\": \"C\"")));
        var listed = DroppedParts.ReadLab(course, "kv-server").Scenarios.Select(scenario => scenario.Name);
        var files = new CourseFiles(course).Collect(["kv-server"]).ToDictionary(file => file.Path, file => file.Text());
        Assert.That(listed, Does.Contain("Search_in_resends").And.No.Member("Search_in_locks"));
        Assert.That(files["labs/kv-server/lab.json"], Does.Contain("Search_in_resends").And.Not.Contain("Search_in_locks"));
        Assert.That(files["labs/kv-server/README.md"], Does.Contain("## Part B").And.Not.Contain("Part C"));
    }

    [Test]
    public void The_pictures_of_a_dropped_part_are_left_out_without_a_warning()
    {
        var course = Copy("pictures");
        string lab = Path.Combine(course.LabsFolder, "kv-server");
        File.WriteAllLines($"{lab}/lab.json", File.ReadAllLines($"{lab}/lab.json").Where(line => !line.Contains("\"name\": \"C\"")));
        File.AppendAllText($"{lab}/README.md", "\n## More\n\n![Kept](kept.png)\n\n## Part C: more\n\n![Cut](cut.png) ![Kept](kept.png)\n");
        foreach (string name in (string[])["kept", "cut", "stray"]) File.WriteAllText($"{lab}/{name}.png", name);
        var files = new CourseFiles(course);

        var paths = files.Collect(["kv-server"]).Select(file => Path.GetFileName(file.Path));

        Assert.That(paths, Does.Contain("kept.png").And.No.Member("cut.png"));
        Assert.That(files.Warnings.Where(warning => warning.Contains(".png")), Has.One.Items.And.All.Contain("stray.png"));
    }

    [TestCase("labs/AGENTS.md", "Ours.", false, "Ours.")]
    [TestCase("labs/AGENTS.md", " ", false, null)]
    [TestCase("AGENTS.md", "Private notes.", false, "# For coding assistants")]
    [TestCase("AGENTS.md", "Ours.", true, "Ours.")]
    [TestCase("other.md", "", true, null)]
    public void A_course_can_replace_or_delete_the_file_for_assistants(string path, string text, bool beganAsHandout, string? expected)
    {
        var course = Copy(Path.GetRandomFileName());
        Directory.Delete(Path.Combine(course.LabsFolder, "kv-server", "my-tests"), recursive: true);
        FileSetWriter.Write(course.Root, [SourceFile.OfText(path, text)], isAlone: false);
        if (beganAsHandout) File.WriteAllBytes(Path.Combine(course.Root, "handout.json"), _files["handout.json"]);

        var files = new HandoutFiles(course, new CourseFiles(course), Feed.External("https://feed.example/index.json", packages: null))
            .ForStudents(["kv-server"]).Where(file => file.Path.EndsWith("AGENTS.md", StringComparison.Ordinal));

        Assert.That(
            files.Select(file => $"{file.Path}: {file.Text().Split('\n')[0]}"),
            expected is null ? Is.Empty : Is.EqualTo([$"AGENTS.md: {expected}"]));
    }

    [Test]
    public void A_course_of_a_later_release_is_not_graded()
    {
        var course = Copy("later");
        File.WriteAllText(Path.Combine(course.Root, CourseLayout.Version), "99.0.0-h0123456789\n");

        Assert.That(() => course.LoadSuite("kv-server"), Throws.TypeOf<InputException>().With.Message.Contains("needs Labs 99.0.0"));
    }

    [Test]
    public void A_handout_of_some_labs_has_nothing_of_the_others()
    {
        var files = new CourseFiles(new LabCatalog(Repository)).Collect(["kv-server"]);
        using var tool = new ZipArchive(new MemoryStream([.. PiecesOfTool().SelectMany(piece => piece)]));

        // An instructor's clone also has labs/course.json.
        Assert.That(
            files.Select(file => file.Path),
            Has.All.Match(@"^(labs|course/suites)/kv-server/|^labs/([A-Z]+\.md|course\.json)$|^Labs\.sln$"));
        Assert.That(
            files.Single(file => file.Path == "labs/README.md").Text, Does.Contain("(kv-server/README.md)").And.Not.Contain("(raft/"));
        Assert.That(tool.Entries.Select(entry => entry.FullName), Has.None.Contains("raft").IgnoreCase);
    }

    [TestCase("kv-raft", "kv-raft can't be built without raft; write --labs raft,kv-raft")]
    [TestCase("kv-server,raaft", "there is no lab 'raaft'")]
    public void A_wrong_choice_of_labs_is_refused(string labs, string message)
    {
        var outcome = Run(Repository, "none", "--labs", labs, "--feed", "https://feed.example/index.json");

        Assert.That(outcome.Status, Is.EqualTo(2));
        Assert.That(outcome.Error, Does.StartWith($"labs: {message}"));
        Assert.That(Directory.Exists(Path.Combine(_folder.Path, "none")), Is.False);
    }

    [Test]
    public void A_handout_with_a_named_feed_contains_no_packages()
    {
        var files = CourseSetup.Files(Feed.External("https://feed.example/a&b/index.json", packages: null), Repository)
            .ToDictionary(file => file.Path);

        Assert.That(files.Keys, Has.None.EndsWith(".nupkg"));
        Assert.That(files["nuget.config"].Text, Does.Contain("value=\"https://feed.example/a&amp;b/index.json\""));
        Assert.That(files[CourseLayout.Version].Text, Is.EqualTo(Labs.Testing.Release.Current + "\n"));
    }

    [TestCase("https://ada:secret@feed.example/index.json", "contains a user name or password")]
    [TestCase("ftp://feed.example", "can't use ftp: addresses")]
    [TestCase("no-such-folder", "lacks Labs.Checking")]
    public void A_feed_that_would_not_work_is_refused(string source, string message)
    {
        Assert.That(() => Feed.External(source, packages: null), Throws.TypeOf<InputException>().With.Message.Contains(message));
    }

    [Test]
    public void A_bundle_for_Gradescope_is_an_archive_with_two_programs_and_the_labs_that_it_needs()
    {
        var outcome = Run(Repository, "--gradescope", "bundles", "--labs", "kv-raft", "--feed", "https://feed.example/index.json");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((0, "")));
        string bundle = Path.Combine(_folder.Path, "bundles", "kv-raft");
        using var zip = ZipFile.OpenRead(bundle + ".zip");
        Assert.That(zip.Entries.Select(entry => entry.FullName), Is.EqualTo(Read(bundle).Keys));
        foreach (string program in (string[])["setup.sh", "run_autograder"])
            Assert.That((zip.GetEntry(program)!.ExternalAttributes >> 16) & 0x49, Is.EqualTo(0x49), $"{program} can be started");
        Assert.That(File.ReadAllText(Path.Combine(bundle, "lab.txt")), Is.EqualTo("kv-raft\n"));
        Assert.That(new LabCatalog(bundle).Labs(), Is.EqualTo(["kv-raft", "raft"]));
    }

    [Test]
    public void A_missing_output_folder_is_reported()
    {
        var outcome = LabsProcess.Run("handout");

        Assert.That((outcome.Status, outcome.Error), Is.EqualTo((2, "labs: no output folder given; use 'labs handout DIR' or 'labs handout --gradescope DIR'\n")));
    }

    private LabsProcess.Outcome Run(string root, params string[] arguments) =>
        LabsProcess.RunWith([("LABS_ROOT", root)], _folder.Path, ["handout", .. arguments]);

    // Copies one lab of the handout. The folder 'bin' above it is not a build folder.
    private LabCatalog Copy(string name)
    {
        string root = Path.Combine(_folder.Path, "bin", name);
        var files = _files.Where(file => file.Key == CourseLayout.Version || file.Key.Contains("/kv-server/", StringComparison.Ordinal));
        FileSetWriter.Write(root, [.. files.Select(file => new SourceFile(file.Key, file.Value))]);
        return new LabCatalog(root);
    }

    private IEnumerable<byte[]> PiecesOfTool() =>
        _files.Where(file => file.Key.StartsWith("course/packages/Labs.Tool.nupkg.", StringComparison.Ordinal)).Select(file => file.Value);

    private static string Refusal(LabCatalog course) =>
        Assert.Throws<InputException>(() => new CourseFiles(course).Collect(["kv-server"]))!.Message;

    private static IEnumerable<string> Solutions() => Directory.EnumerateDirectories(Repository, "solutions-*")
        .SelectMany(folder => Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories))
        .Where(path => !path.Split('/', '\\').Any(part => part is "bin" or "obj"));

    private IEnumerable<(string Path, string Text)> Texts() =>
        _files.Where(file => !file.Value.Contains((byte)0)).Select(file => (file.Key, Encoding.UTF8.GetString(file.Value)));

    private static SortedDictionary<string, byte[]> Read(string folder) => new(
        Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
            .ToDictionary(path => Path.GetRelativePath(folder, path).Replace('\\', '/'), File.ReadAllBytes),
        StringComparer.Ordinal);

    // NUnit compares arrays slowly, element by element.
    private static string Hash(byte[] content) => Convert.ToHexString(SHA256.HashData(content));

    private static string[] Hashes(SortedDictionary<string, byte[]> files) => [.. files.Select(file => $"{file.Key} {Hash(file.Value)}")];

    private static IEnumerable<string> Modes(string folder) => Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
        .Where(path => !path.StartsWith(Path.Combine(folder, ".labs", "suites"), StringComparison.Ordinal))
        .Select(path => $"{Path.GetRelativePath(folder, path)} {(OperatingSystem.IsWindows() ? default : File.GetUnixFileMode(path))}")
        .Order(StringComparer.Ordinal);
}
