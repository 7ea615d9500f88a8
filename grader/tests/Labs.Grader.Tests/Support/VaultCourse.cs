namespace Labs.Grader.Tests;

/// <summary>An instructor's repository with the lab <c>vault</c>, which has a hidden scenario and a hidden plan.</summary>
internal sealed class VaultCourse : IDisposable
{
    private static readonly CourseFolders Places = new();

    private readonly ScratchFolder _folder = Places.Take();

    public VaultCourse()
    {
        string lab = Path.Combine(LabsProcess.Root, "labs", "vault");
        Write("labs/vault/lab.json", File.ReadAllText(Path.Combine(lab, "lab.json")));
        FixtureLab.Copy("vault", _folder.Path, "api", "src", "tests");
    }

    /// <summary>Texts that only the hidden scenarios, their entries in <c>lab.json</c> and their runs have.</summary>
    public static string[] Secrets { get; } =
    [
        "Thirteen_is", "Thirteen is", "An_unlucky_number", "The_oldest_secret", "seventy-seven", "Unlucky", "5EC2E7", "5ec2e7",
        "a sentence in a hidden scenario", "was asked for 13", "was asked for 77",
    ];

    /// <summary>Returns the full path of a file.</summary>
    public string PathOf(string path) => Path.Combine(_folder.Path, path);

    /// <summary>Returns the text of a file.</summary>
    public string Read(string path) => File.ReadAllText(PathOf(path));

    /// <summary>Replaces a text in <c>lab.json</c>.</summary>
    public void Change(string text, string replacement)
    {
        Assert.That(Read("labs/vault/lab.json"), Does.Contain(text));
        Write("labs/vault/lab.json", Read("labs/vault/lab.json").Replace(text, replacement, StringComparison.Ordinal));
    }

    /// <summary>Adds a student to the folder <c>class</c>, whose server returns an expression of <c>n</c>.</summary>
    public void Add(string student, string twice) =>
        Write($"class/{student}/labs/vault/src/Theirs.cs", $"public class Theirs : Labs.Vault.IVault {{ public int Twice(int n) => {twice}; }}");

    /// <summary>Runs a command in the root.</summary>
    public LabsProcess.Outcome Run(params string[] arguments) =>
        LabsProcess.RunWith([("LABS_ROOT", _folder.Path)], _folder.Path, arguments);

    /// <inheritdoc/>
    public void Dispose() => Places.Release(_folder);

    private void Write(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(path))!);
        File.WriteAllText(PathOf(path), text);
    }
}
