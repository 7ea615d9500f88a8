namespace Labs.Runtime.Tests;

/// <summary>Tests that a shared folder behaves the same on every file system.</summary>
[TestFixture]
internal sealed class SharedFilesTests
{
    private static readonly string[] Names =
    [
        "a", "A", "a.", "a ", "nul", "con.txt", "what?", "\"<*|>\"", "é", "e\u0301", "\ud800", "\ud801",
        new('李', 200), "a.text", "a.name",
    ];

    private string _directory = "";

    [SetUp]
    public void CreateDirectory() => _directory = Directory.CreateTempSubdirectory("labs-shared-").FullName;

    [TearDown]
    public void DeleteDirectory() => Directory.Delete(_directory, recursive: true);

    [Test]
    public void Every_valid_name_has_a_file_of_its_own([Values] bool isThisSystem)
    {
        var files = isThisSystem ? new SharedFiles(_directory) : new SharedFiles(_directory, keepsNames: false);

        foreach (var (number, name) in Names.Index())
        {
            files.Write("Draft", $"{number}");
            files.Rename("Draft", name);
        }

        Assert.That(files.List(), Is.EqualTo(Names.Order(StringComparer.Ordinal)));
        Assert.That(Names.Select(files.Read), Is.EqualTo(Names.Select((_, number) => $"{number}")));
        Assert.That(files.Read("Draft"), Is.Null);
    }

    [Test]
    public void Windows_and_macOS_get_only_names_that_they_keep()
    {
        var files = new SharedFiles(_directory, keepsNames: false);

        foreach (string name in Names) files.Write(name, "");

        Assert.That(
            Directory.GetFiles(_directory).Select(Path.GetFileName),
            Has.All.Match(@"^(a|a\.text|a\.name|\.[0-9a-f]{64}\.(text|name))$"));
    }

    [Test]
    public async Task A_file_can_be_replaced_while_another_process_reads_it()
    {
        var files = new SharedFiles(_directory);
        files.Write("out", "whole");
        var seen = new List<string?>();
        var reading = Task.Run(async () =>
        {
            while (seen.Count < 100)
            {
                seen.Add(files.Read("out"));
                await Task.Delay(1);
            }
        });

        do
        {
            files.Write("draft", "whole");
            files.Rename("draft", "out");
        }
        while (!reading.IsCompleted);
        await reading;

        Assert.That(seen, Has.Exactly(100).EqualTo("whole"));
    }

    [Test]
    public void Only_a_busy_file_is_tried_again()
    {
        var errors = new Queue<Exception>(
            [new UnauthorizedAccessException(), new IOException("", unchecked((int)0x80070020)), new IOException("full")]);

        Assert.That(
            () => BusyFile.Retry<int>(() => throw errors.Dequeue(), TimeSpan.FromMinutes(1)),
            Throws.Exception.Message.EqualTo("full"));
        Assert.That(
            () => BusyFile.Retry<int>(() => throw new UnauthorizedAccessException(), TimeSpan.FromMilliseconds(20)),
            Throws.TypeOf<UnauthorizedAccessException>());
    }
}
