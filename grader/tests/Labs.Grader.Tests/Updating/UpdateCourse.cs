using System.Text;
using Labs.Grader.Updating;

namespace Labs.Grader.Tests;

/// <summary>A tiny course, with a student's repository that has its first release.</summary>
internal sealed class UpdateCourse : IDisposable
{
    private readonly ScratchFolder _folder = new();
    private int _handouts;

    public UpdateCourse() => HandOut(Repository, First);

    /// <summary>The files of release 1.</summary>
    public static IReadOnlyDictionary<string, string> First { get; } = new Dictionary<string, string>
    {
        ["lab"] = "#!/bin/sh\n# 1\n",
        ["README.md"] = "Read me.\n",
        ["course/version"] = "1\n",
        ["course/packages/tool.1.nupkg"] = "\0one\r\n",
        ["labs/RELEASES.md"] = "# Systems\n## 1\nWelcome.\n",
        ["labs/a/lab.json"] = LabFile("a"),
        ["labs/a/src/Server.cs"] = "class Server\n{\n    void Get();\n}\n",
        ["labs/a/src/Reply.cs"] = "record Reply;\n",
        ["labs/a/my-tests/Mine.cs"] = "class Mine;\n",
        ["labs/a/tests/Suite.cs"] = "class Suite;\n",
    };

    /// <summary>The student's repository.</summary>
    public string Repository => At("student");

    /// <summary>Returns the text of a lab's <c>lab.json</c>.</summary>
    public static string LabFile(string lab) =>
        $$"""{ "name": "{{lab}}", "title": "T", "assembly": "A", "parts": [{ "name": "A", "title": "A" }], "scenarios": [{ "name": "S", "points": 1, "trials": 1 }] }""";

    /// <summary>Writes a handout with its manifest.</summary>
    public static void HandOut(string folder, IReadOnlyDictionary<string, string> texts)
    {
        SourceFile[] files = [.. texts.Select(file => new SourceFile(file.Key, Encoding.UTF8.GetBytes(file.Value)))];
        foreach (var file in files.Concat(Manifest.FilesFor(files))) Write(Path.Combine(folder, file.Path), file.Content);
    }

    /// <summary>Reads all files of a folder, without the state of updates unless it is asked for.</summary>
    public static SortedDictionary<string, string> Snapshot(string folder, bool withState = false) => new(
        Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
            .Select(path => Path.GetRelativePath(folder, path).Replace('\\', '/'))
            .Where(path => withState || !path.StartsWith(".labs/", StringComparison.Ordinal))
            .ToDictionary(path => path, path => Encoding.UTF8.GetString(File.ReadAllBytes(Path.Combine(folder, path)))),
        StringComparer.Ordinal);

    /// <summary>Returns a path beside the repository.</summary>
    public string At(string path) => Path.Combine(_folder.Path, path);

    /// <summary>Returns a path in the repository.</summary>
    public string In(string path) => Path.Combine(Repository, path);

    /// <summary>Hands out a release that differs from the first. A text of null removes a file.</summary>
    /// <returns>The handout's folder.</returns>
    public string Release(int number, params (string Path, string? Text)[] changes)
    {
        var files = First.ToDictionary();
        files["labs/RELEASES.md"] += string.Concat(Enumerable.Range(2, number - 1).Select(release => $"## {release}\nNews {release}.\n"));
        foreach (var (path, text) in changes)
        {
            if (text is null) files.Remove(path);
            else files[path] = text;
        }

        string folder = At($"handout{++_handouts}");
        HandOut(folder, files);
        return folder;
    }

    /// <summary>Changes the student's files. A text of null deletes a file.</summary>
    public void Edit(params (string Path, string? Text)[] changes)
    {
        foreach (var (path, text) in changes)
        {
            if (text is null) File.Delete(In(path));
            else Write(In(path), Encoding.UTF8.GetBytes(text));
        }
    }

    /// <summary>Runs <c>labs update</c> in the repository.</summary>
    public LabsProcess.Outcome Run(params string[] arguments) =>
        LabsProcess.RunWith([("LABS_ROOT", Repository)], Repository, ["update", .. arguments]);

    /// <summary>Runs an update that must succeed, and returns its output.</summary>
    public string Update(params string[] arguments)
    {
        var (status, output, error) = Run(arguments);
        Assert.That(status, Is.Zero, error);
        return output;
    }

    /// <summary>Runs an update that must be refused without a change, and returns its message.</summary>
    public string Refuse(params string[] arguments)
    {
        var before = Snapshot(Repository);
        var (status, output, error) = Run(arguments);
        Assert.That(status, Is.EqualTo(ExitStatus.WrongInput), output + error);
        Assert.That(Snapshot(Repository), Is.EqualTo(before));
        return error;
    }

    /// <summary>Returns the texts of the copies that updates have kept of a file.</summary>
    public IEnumerable<string> Copies(string path) => Snapshot(Repository, withState: true)
        .Where(file => file.Key.Contains("/before/" + path, StringComparison.Ordinal))
        .Select(file => file.Value);

    /// <inheritdoc/>
    public void Dispose() => _folder.Dispose();

    private static void Write(string path, byte[] content)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllBytes(path, content);
    }
}
