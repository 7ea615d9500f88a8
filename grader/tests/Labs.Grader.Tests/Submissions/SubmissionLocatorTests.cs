using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using Labs.Grader.Submissions;

namespace Labs.Grader.Tests;

/// <summary>Checks that a lab's sources are found in a student's files as <c>grader/SUBMISSIONS.md</c> says.</summary>
public sealed class SubmissionLocatorTests
{
    private const string Source = "class Theirs;";
    private const string Advice =
        "; submit the repository, the folder echo/src or a zip archive of it (grader/SUBMISSIONS.md lists all forms)";

    private static readonly string[] Expected = ["echo/src/Deep/More.cs", "echo/src/Theirs.cs"];

    private ScratchFolder _folder = null!;

    [SetUp]
    public void MakeFolder() => _folder = new ScratchFolder();

    [TearDown]
    public void DeleteFolder() => _folder.Dispose();

    [Test]
    public void Every_form_of_a_submission_gives_the_same_files(
        [Values("labs/echo/src/", "echo/src/", "src/", "", "echo/", "Echo/Src/", "LABS/ECHO/SRC/")] string form,
        [Values("", "alice-main/", "a/b c/")] string prefix)
    {
        (string, string)[] files = [($"{prefix}{form}Theirs.cs", Source), ($"{prefix}{form}Deep/More.cs", "class More;")];
        foreach (var (path, text) in files) Write($"folder/{path}", text);
        Zip("alone.zip", files);
        Zip("upload/lab.zip", files);
        Tar("alone.tar.gz", files);
        File.Copy(PathOf("alone.tar.gz"), PathOf("misnamed.zip"));
        Zip("outer.zip", ("readme.txt", ""), ("week 1/lab.zip", Encoding.Latin1.GetString(File.ReadAllBytes(PathOf("alone.zip")))));

        string[] names = ["folder", "alone.zip", "upload", "alone.tar.gz", "misnamed.zip", "outer.zip"];
        var read = names.ToDictionary(name => name, Read);

        Assert.That(read.Values.Select(sources => sources.Files.Select(file => file.Path)), Is.All.EqualTo(Expected));
        Assert.That(read.Values.Select(sources => SourceHash.Of(sources.Files)).Distinct().Count(), Is.EqualTo(1));
    }

    [TestCase("")]
    [TestCase("labs")]
    [TestCase("labs/echo")]
    [TestCase("labs/echo/src")]
    public void A_labs_sources_are_found_from_each_folder_that_contains_them(string folder)
    {
        Write("alice/labs/echo/src/Theirs.cs", Source);
        Write("alice/labs/echo/src/Deep/More.cs", "class More;");
        Write("alice/labs/echo/tests/EchoScenarios.cs", "class Suite;");
        Write("alice/labs/relay/src/Relay.cs", "class Relay;");

        var read = Read($"alice/{folder}");

        Assert.That(read.Files.Select(file => file.Path), Is.EqualTo(Expected));
        Assert.That(read.Root, Is.EqualTo(PathOf("alice/labs")), "compiler messages name existing files");
    }

    [TestCase("")]
    [TestCase("labs/relay")]
    [TestCase("labs/relay/src")]
    public void The_lower_lab_is_found_beside_the_upper_lab(string folder)
    {
        Write("relay/labs/relay/src/Relay.cs", "class Relay;");
        Write("relay/labs/echo/src/Theirs.cs", Source);
        var catalog = new LabCatalog(LabsProcess.Root);

        var read = new SubmissionLocator(catalog, catalog.LabOf("echo")) { NeedsLabFolder = true }.Read(PathOf($"relay/{folder}"));

        Assert.That(read.Files.Select(file => file.Path), Is.EqualTo(["echo/src/Theirs.cs"]));
    }

    [TestCase("._Theirs.cs", TestName = "A_file_that_macOS_adds_is_not_a_source")]
    [TestCase(".Hidden/Old.cs", TestName = "A_hidden_folder_has_no_sources")]
    [TestCase("bin/Debug/Old.cs", TestName = "A_build_folder_has_no_sources")]
    [TestCase("obj/Debug/Old.cs", TestName = "A_generated_file_is_not_a_source")]
    [TestCase("Theirs.cs~", TestName = "An_editors_backup_is_not_a_source")]
    [TestCase("../../../__MACOSX/labs/echo/src/Theirs.cs", TestName = "A_file_that_macOS_adds_to_an_archive_is_not_a_source")]
    [TestCase("../../../.git/labs/echo/src/Theirs.cs", TestName = "A_file_in_the_git_folder_is_not_a_source")]
    [TestCase("../../../old/labs/echo/src/Theirs.cs", TestName = "A_copy_in_a_deeper_folder_is_ignored")]
    [TestCase("../../../notes/it's late\u202e.cs", TestName = "A_file_outside_the_lab_can_have_any_name")]
    [TestCase("../../../lab.rar", TestName = "An_archive_beside_the_lab_is_ignored")]
    public void Files_that_are_not_sources_are_ignored(string path)
    {
        string entry = Path.GetRelativePath(_folder.Path, PathOf($"alice/labs/echo/src/{path}"));
        // This is more than the limit for all sources together.
        string large = new('x', 2_000_000);
        Write("alice/labs/echo/src/Theirs.cs", Source);
        Write(entry, large);
        Zip("alice.zip", ("alice/labs/echo/src/Theirs.cs", Source), (entry, large));

        Assert.That(Read("alice").Files.Select(file => file.Path), Is.EqualTo(["echo/src/Theirs.cs"]));
        Assert.That(Read("alice.zip").Files.Select(file => file.Path), Is.EqualTo(["echo/src/Theirs.cs"]));
    }

    [Test]
    public void A_copy_of_a_lab_is_not_a_lab_but_can_be_submitted()
    {
        string lab = File.ReadAllText(Path.Combine(LabsProcess.Root, "labs", "echo", "lab.json"));
        Write("labs/echo/lab.json", lab);
        Write("labs/echo-old/lab.json", lab);
        Write("labs/echo-old/src/Theirs.cs", Source);
        var catalog = new LabCatalog(_folder.Path);

        var copy = new SubmissionLocator(catalog, catalog.LabOf("echo")).Read(PathOf("labs/echo-old"));

        Assert.That(catalog.Labs(), Is.EqualTo(["echo"]));
        Assert.That(copy.Files.Select(file => file.Path), Is.EqualTo(["echo/src/Theirs.cs"]));
        Assert.That(
            () => catalog.LoadSuite("echo-old"),
            Throws.TypeOf<InputException>().With.Message.Contains("write echo --submission labs/echo-old"));
    }

    [Test]
    public void Single_files_in_a_folder_with_the_name_of_another_lab_are_not_sources()
    {
        Write("alice/echo/Theirs.cs", Source);
        Write("alice/relay/Relay.cs", "class Relay;");

        Assert.That(Read("alice").Files.Select(file => file.Path), Is.EqualTo(["echo/src/Theirs.cs"]));
    }

    [Test]
    public void Only_a_bin_folder_beside_the_project_is_a_build_folder()
    {
        Write("alice/labs/echo/src/Model/bin/Theirs.cs", Source);

        Assert.That(Read("alice").Files.Select(file => file.Path), Is.EqualTo(["echo/src/Model/bin/Theirs.cs"]));
    }

    [TestCase("old/echo/src/,new/echo/src/", "2 places: new/echo, old/echo")]
    [TestCase("a/src/,b/src/", "2 places: a/src, b/src")]
    [TestCase("a/,b/", "2 places: a, b")]
    [TestCase("src/,old/echo/src/", "2 places: old/echo, src")]
    [TestCase("lab (1).zip/echo/src/,lab.zip/echo/src/", "2 places: lab (1).zip/echo, lab.zip/echo")]
    [TestCase("lab.zip/echo/src/,/", "2 places: the top folder, lab.zip/echo")]
    public void Sources_in_several_places_are_refused_unless_they_are_equal(string folders, string expected)
    {
        foreach (var (folder, index) in folders.Split(',').Select((folder, index) => (folder, index)))
        {
            Place("bob", folder, Source);
            Place("alice", folder, $"class Theirs{index};");
        }

        Assert.That(Refusal("alice"), Is.EqualTo($"{PathOf("alice")} has different sources of echo in {expected}; keep only the one that counts"));
        Assert.That(Read("bob").Files.Select(file => file.Path), Is.EqualTo(["echo/src/Theirs.cs"]));
    }

    [Test]
    [Platform("Linux")]
    [Category("Thorough")]
    public void Listing_a_submission_leaves_no_folder_open()
    {
        Write("alice/Theirs.cs", "text");

        using var files = HandedInFiles.Open(PathOf("alice"));

        Assert.That(new DirectoryInfo("/proc/self/fd").GetFileSystemInfos().Select(open => open.LinkTarget), Has.No.Member(files.Place));
    }

    [TestCase("report.pdf", Advice, TestName = "A_submission_without_source_files_is_refused")]
    [TestCase("labs/relay/src/Relay.cs", ", only other files in labs/relay/src" + Advice, TestName = "Files_of_another_lab_are_refused")]
    [TestCase("labs/echo/tests/Mine.cs", ", only other files in labs/echo/tests" + Advice, TestName = "Suite_files_are_refused")]
    [TestCase("labs/echo/src/obj/Old.cs", ", only other files in labs/echo/src/obj" + Advice, TestName = "Build_output_is_refused")]
    [TestCase("work.bundle", "; work.bundle is a Git bundle; clone it", TestName = "A_Git_bundle_is_named")]
    [TestCase("work.git/HEAD", "; work.git/HEAD belongs to a Git repository without checked-out files; clone it", TestName = "A_bare_clone_is_named")]
    [TestCase("A.cs.txt", "; A.cs.txt is a C# file with another extension; rename it", TestName = "A_renamed_source_is_named")]
    [TestCase("lab.lnk", "; lab.lnk is a shortcut; submit the files themselves, or a zip archive of them", TestName = "A_shortcut_is_named")]
    public void A_submission_without_sources_is_refused_with_what_was_found(string path, string found)
    {
        Write($"alice/{path}", "text");

        Assert.That(Refusal("alice"), Is.EqualTo($"{PathOf("alice")} has no C# files for the lab echo{found}"));
    }

    [TestCase("labs\\echo\\src\\Theirs.cs", TestName = "An_archive_with_backslashes_is_read")]
    [TestCase("./labs/echo/src/Theirs.cs", TestName = "An_archive_whose_names_begin_with_a_dot_is_read")]
    [TestCase("../../labs/echo/src/Theirs.cs", TestName = "Parent_paths_in_an_archive_are_read_as_relative_to_it")]
    [TestCase("/labs/echo/src/Theirs.cs", TestName = "Absolute_paths_in_an_archive_are_read_as_relative_to_it")]
    public void Archives_with_unusual_entry_names_are_read(string name)
    {
        Zip("alice.zip", (name, "class Old;"), (name, Source), ("at 12:30.png", ""));

        var file = Read("alice.zip").Files.Single();

        Assert.That(file.Path, Is.EqualTo("echo/src/Theirs.cs"));
        Assert.That(Encoding.UTF8.GetString(file.Content), Is.EqualTo(Source), "the last entry of a name counts");
    }

    [Test]
    public void A_decompression_bomb_is_refused_whatever_length_it_states()
    {
        Zip("honest.zip", ("echo/src/Theirs.cs", new string(' ', 100_000_000)));
        Zip("liar.zip", ("echo/src/Theirs.cs", new string(' ', 100_000_000)));
        SetStatedLength(PathOf("liar.zip"), 1000);

        Assert.That(Refusal("honest.zip"), Is.EqualTo("echo/src/Theirs.cs has 100,000,000 bytes; a file can have at most 262,144"));
        Assert.That(Refusal("liar.zip"), Does.Contain("checksum"), "only the stated length is read");
    }

    [Test]
    public void Sources_that_exceed_the_total_size_limit_are_refused()
    {
        string large = new(' ', 250_000);
        Zip("eve.zip", [.. Enumerable.Range(0, 5).Select(i => ($"echo/src/Theirs{i}.cs", large))]);

        Assert.That(Refusal("eve.zip"), Is.EqualTo("the C# files have more than 1,048,576 bytes in total"));
    }

    [Test]
    [Platform(Exclude = "Win")]
    public void Links_are_not_followed_and_pipes_do_not_block()
    {
        Write("bob/echo/src/Theirs.cs", Source);
        Links.Create(PathOf("bob/echo/src/.#Theirs.cs"), "bob@laptop.1234");
        Links.Create(PathOf("bob/echo/src/Gone.cs"), "/nowhere");
        Directory.CreateDirectory(PathOf("eve/echo"));
        Links.Create(PathOf("eve/echo/src"), PathOf("bob/echo/src"));
        Directory.CreateDirectory(PathOf("mallory/echo/src"));
        MakePipe("mallory/echo/src/Pipe.cs");
        MakePipe("trent.zip");
        Directory.CreateDirectory(PathOf("peggy"));
        MakePipe("peggy/work.zip");

        var bob = Read("bob");
        Assert.That((bob.Files.Count, bob.Links), Is.EqualTo((1, new[] { "echo/src/Gone.cs" })));
        Assert.That(Refusal("eve"), Does.Contain("no C# files for the lab echo; echo/src is a symbolic link, which is not followed; submit its target"));
        Assert.That(Read("mallory").Files.Single().Content, Is.Empty);
        Assert.That(Refusal("trent.zip"), Is.EqualTo("trent.zip is empty"));
        Assert.That(Refusal("peggy"), Does.EndWith("has no C# files for the lab echo; work.zip is empty"));
    }

    private SubmissionSources Read(string name)
    {
        var catalog = new LabCatalog(LabsProcess.Root);
        return new SubmissionLocator(catalog, catalog.LabOf("echo")).Read(PathOf(name));
    }

    private string Refusal(string name) => Assert.Throws<InputException>(() => Read(name))!.Message;

    private string PathOf(string name) => Path.GetFullPath(Path.Combine(_folder.Path, name)).TrimEnd('/');

    private void MakePipe(string path) => Unix.MakePipe(PathOf(path));

    // If the first folder's name ends with .zip, the file is put into that archive.
    private void Place(string student, string folder, string text)
    {
        int end = folder.IndexOf(".zip/", StringComparison.Ordinal);
        if (end < 0) Write($"{student}/{folder}Theirs.cs", text);
        else Zip($"{student}/{folder[..(end + 4)]}", ($"{folder[(end + 5)..]}Theirs.cs", text));
    }

    private void Write(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(path))!);
        File.WriteAllText(PathOf(path), text);
    }

    private void Zip(string path, params (string Name, string Text)[] entries)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(path))!);
        using var archive = ZipFile.Open(PathOf(path), ZipArchiveMode.Create);
        foreach (var (name, text) in entries)
        {
            using var writer = new StreamWriter(archive.CreateEntry(name).Open(), Encoding.Latin1);
            writer.Write(text);
        }
    }

    private void Tar(string path, params (string Name, string Text)[] entries)
    {
        using var zipped = new GZipStream(File.Create(PathOf(path)), CompressionMode.Compress);
        using var archive = new TarWriter(zipped);
        foreach (var (name, text) in entries)
        {
            using var content = new MemoryStream(Encoding.Latin1.GetBytes(text));
            archive.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = content });
        }
    }

    // An archive's directory states the unpacked length of each entry, which is not checked.
    private static void SetStatedLength(string path, int length)
    {
        byte[] bytes = File.ReadAllBytes(path);
        int at = bytes.AsSpan().LastIndexOf("PK\u0001\u0002"u8);
        BitConverter.TryWriteBytes(bytes.AsSpan(at + 24), length);
        File.WriteAllBytes(path, bytes);
    }
}
