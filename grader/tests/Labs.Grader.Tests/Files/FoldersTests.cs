namespace Labs.Grader.Tests;

/// <summary>Tests the work with folders that OneDrive or a virus scanner can disturb.</summary>
public sealed class FoldersTests
{
    [Test]
    [Platform(Exclude = "Win")]
    public void Read_only_folders_are_deleted_and_the_targets_of_links_stay_as_they_are()
    {
        using var folder = new ScratchFolder();
        folder.Write("old/inner/file", "");
        folder.Write("other/file", "kept");
        Links.Create($"{folder.Path}/old/link", $"{folder.Path}/other");
        foreach (string name in (string[])["old/inner/file", "old/inner", "old", "other/file"])
            File.SetAttributes($"{folder.Path}/{name}", FileAttributes.ReadOnly);

        string[] listed = [.. Folders.FilesWithoutLinks($"{folder.Path}/old")];
        Folders.Delete($"{folder.Path}/old");

        Assert.That(listed, Is.EqualTo([$"{folder.Path}/old/inner/file"]));
        Assert.That($"{folder.Path}/old", Does.Not.Exist);
        Assert.That(new FileInfo($"{folder.Path}/other/file"), Has.Property("IsReadOnly").True.And.Length.EqualTo(4));
    }

    [Test]
    public async Task A_move_that_fails_is_tried_again()
    {
        using var folder = new ScratchFolder();
        folder.Write("new/file", "moved");
        var (from, to) = ($"{folder.Path}/new", $"{folder.Path}/later/version");
        Assert.That(() => Folders.Move(from, to, TimeSpan.Zero), Throws.InstanceOf<IOException>());

        var move = Task.Run(() => Folders.Move(from, to, TimeSpan.FromMinutes(1)));
        await Task.Delay(100);
        Directory.CreateDirectory($"{folder.Path}/later");
        await move;

        Assert.That(folder.Read("later/version/file"), Is.EqualTo("moved"));
    }
}
