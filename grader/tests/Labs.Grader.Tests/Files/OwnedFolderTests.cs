using Labs.Grader.Files;

namespace Labs.Grader.Tests;

/// <summary>Tests how a folder that a command shares with the user copes with links, interruptions and a damaged list.</summary>
public sealed class OwnedFolderTests
{
    private ScratchFolder _scratch = null!;

    [SetUp]
    public void MakeFolder() => _scratch = new ScratchFolder();

    [TearDown]
    public void DeleteFolder() => _scratch.Dispose();

    [Test]
    public void Old_and_new_files_are_both_replaced_after_an_interruption()
    {
        Open().Write(Files("first", "a", "z"));

        // The writing stops at b/c, because b has taken the place of its folder.
        Assert.That(() => Open().Write(Files("second", "a", "b", "b/c", "z")), Throws.TypeOf<InputException>());
        Assert.That((_scratch.Read("out/a"), _scratch.Read("out/z")), Is.EqualTo(("second\n", "first\n")));

        Open().Replace(Files("third", "a", "z"));
        Assert.That((_scratch.Read("out/a"), _scratch.Read("out/z")), Is.EqualTo(("third\n", "third\n")));
        Assert.That(PathOf("out/b"), Does.Not.Exist);
    }

    [Test]
    public void An_edit_while_the_command_runs_is_kept()
    {
        Open().Write(Files("first", "a", "b"));
        var folder = Open();
        foreach (string name in (string[])["a", "b"]) _scratch.Write($"out/{name}", "mine");

        folder.Replace(Files("second", "a"));

        Assert.That((_scratch.Read("out/a"), _scratch.Read("out/b")), Is.EqualTo(("mine", "mine")));
    }

    [TestCase("out/sub/a", "kept/a")]
    [TestCase("out/sub/a", "kept/missing")]
    [TestCase("out/sub", "kept")]
    [Platform(Exclude = "Win")]
    public void A_link_is_neither_followed_nor_replaced(string link, string target)
    {
        Open().Write(Files("first", "sub/a"));
        Directory.Move(PathOf("out/sub"), PathOf("kept"));
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(link))!);
        File.CreateSymbolicLink(PathOf(link), PathOf(target));

        Assert.That(() => Open().CheckRoomFor(Files("second", "sub/a")), Throws.Exception.Message.StartsWith($"{PathOf(link)} would be"));
        Open().Replace(Files("second", "sub/a"));
        Open().Replace([]);

        Assert.That(new FileInfo(PathOf(link)).LinkTarget, Is.EqualTo(PathOf(target)));
        Assert.That(Directory.GetFiles(PathOf("kept")).Select(File.ReadAllText), Is.EqualTo(["first\n"]));
    }

    [Test]
    [Platform(Exclude = "Win")]
    public void The_folder_itself_may_be_a_link()
    {
        Directory.CreateSymbolicLink(PathOf("out"), Directory.CreateDirectory(PathOf("real")).FullName);

        foreach (string text in (string[])["first", "second"]) Open().Write(Files(text, "sub/a"));

        Assert.That(_scratch.Read("real/sub/a"), Is.EqualTo("second\n"));
    }

    [Test]
    public void A_damaged_list_leads_to_no_file_outside_the_folder()
    {
        _scratch.Write("mine", "mine\n");
        _scratch.Write("out/.labs-test", $"{SourceHash.Of(Files("mine", "../mine"))} ../mine\n\0\0 \0\nnonsense\n");

        Open().Replace(Files("first", "a"));

        Assert.That((_scratch.Read("mine"), _scratch.Read("out/a")), Is.EqualTo(("mine\n", "first\n")));
    }

    private static SourceFile[] Files(string text, params string[] paths) => [.. paths.Select(path => SourceFile.OfText(path, text))];

    private string PathOf(string path) => Path.Combine(_scratch.Path, path);

    private OwnedFolder Open() => OwnedFolder.Shared(PathOf("out"), "--out", list: "test");
}
