using System.Security.Cryptography;
using System.Text;
using Labs.Grader.Submissions;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>The mutants of a lab, as edits of its reference solution, and its other test solutions.</summary>
/// <remarks>
/// <para>In the folder of the reference solution:</para>
/// <list type="bullet">
/// <item><c>mutants/*.mutant</c> is the bank: bugs that must cost points.</item>
/// <item><c>advice/*.mutant</c> are bugs that only get advice.</item>
/// <item><c>variants</c> has right solutions, and <c>vacuous</c> has those that must get no points. Each is a <c>*.variant</c> file with
/// edits, or a folder with a whole solution.</item>
/// <item><c>stubs/*.variant</c> are solutions that omit something; see <see cref="Stub"/>.</item>
/// </list>
/// </remarks>
internal sealed class MutantBank
{
    private const string Extension = ".mutant";
    private const string VariantExtension = ".variant";
    private const string StubsFolder = "stubs";

    private static readonly string[] Kinds = [.. Enum.GetValues<FailureKind>().Select(FailureReport.Word)];
    private static readonly string[] MutantKeys = ["title", "rule", "expect", "breaks", "shows", "share"];
    private static readonly string[] VariantKeys = ["title", "base"];
    private static readonly string[] StubKeys = [.. VariantKeys, "part", "fails", "passes", "breaks"];
    private static readonly string[] AttackKeys = [.. VariantKeys, "must", "scenario"];

    private readonly LabCatalog _catalog;
    private readonly Lab _lab;
    private readonly string _solution;

    private MutantBank(LabCatalog catalog, Lab lab, string solution)
    {
        (_catalog, _lab, _solution) = (catalog, lab, solution);
        Reference = SubmissionLocator.ReadSolution(catalog, lab).Files;
    }

    public string Folder => Path.Combine(_solution, "mutants");

    public IReadOnlyList<SourceFile> Reference { get; }

    /// <summary>Opens the mutant bank of a lab.</summary>
    /// <exception cref="InputException">The repository has no reference solution of the lab.</exception>
    public static MutantBank Open(LabCatalog catalog, Lab lab)
    {
        string solution = Path.Combine(catalog.SolutionsFolder, lab.Name);
        if (!Directory.Exists(solution))
            throw new InputException($"{solution} does not exist; mutants need the lab's reference solution, which only instructors have");
        return new MutantBank(catalog, lab, solution);
    }

    /// <summary>Reads all mutants of the bank, sorted by name. Those in <c>advice</c> are not among them.</summary>
    /// <exception cref="InputException">The bank is empty, or a mutant is malformed or does not match the reference.</exception>
    public IReadOnlyList<Mutant> All()
    {
        string[] paths = Files(Folder, Extension);
        return paths.Length > 0
            ? [.. paths.Select(path => LoadMutant(path))]
            : throw new InputException($"{Folder} contains no *{Extension} file");
    }

    /// <summary>Reads the mutants of the bank, and those in <c>advice</c>.</summary>
    /// <exception cref="InputException">A mutant is malformed or does not match the reference.</exception>
    public IReadOnlyList<Mutant> WithAdvice() =>
        [.. Files(Folder, Extension).Concat(Files(Path.Combine(_solution, "advice"), Extension)).Select(path => LoadMutant(path))];

    /// <summary>Reads all variants, vacuous solutions and stubs.</summary>
    /// <exception cref="InputException">There are none, or one is malformed or does not match the reference.</exception>
    public IReadOnlyList<Mutant> VariantsOfAllKinds()
    {
        string folder = Path.Combine(_solution, "variants");
        IReadOnlyList<Mutant> variants =
        [
            .. VariantsIn(folder),
            .. VariantsIn(Path.Combine(_solution, "vacuous")).Select(vacuous => vacuous with { IsVacuous = true }),
            .. Files(Path.Combine(_solution, StubsFolder), VariantExtension).Select(path => LoadStub(path)),
        ];
        return variants.Count > 0
            ? variants
            : throw new InputException($"{folder} contains no *{VariantExtension} file and no folder; framework/LAB-REFERENCE.md describes variants");
    }

    /// <summary>Reads the variants, if there are any, without the vacuous solutions and stubs.</summary>
    /// <exception cref="InputException">One is malformed or does not match the reference.</exception>
    public IEnumerable<Mutant> CorrectVariants() => VariantsIn(Path.Combine(_solution, "variants"));

    /// <summary>Reads an attack or a variant.</summary>
    /// <remarks>Unlike a mutant, it is graded like a student's submission, with all checks.</remarks>
    /// <exception cref="InputException">The file is malformed or does not match the reference.</exception>
    public Mutant LoadAttackOrVariant(UserPath path)
    {
        if (IsAttack(path)) return ApplyEdits(path, EditFile.Read(path, "title", "must"), AttackKeys);
        return ApplyEdits(path, EditFile.Read(path, "title"), IsStub(path) ? StubKeys : VariantKeys);
    }

    /// <summary>Finds a mutant by its name in the bank, or reads a mutant or a stub from any file.</summary>
    /// <exception cref="InputException">There is no such mutant, or it is malformed or does not match the reference.</exception>
    public Mutant Find(UserPath nameOrFile)
    {
        string inBank = Path.Combine(Folder, nameOrFile.Shown + Extension);
        if (!nameOrFile.Shown.Contains('/') && File.Exists(inBank)) return LoadMutant(inBank);
        if (IsStub(nameOrFile)) return LoadStub(nameOrFile);
        if (IsSubmission(nameOrFile))
        {
            string kind = IsAttack(nameOrFile) ? "an attack" : $"a variant, because it is not in a folder '{StubsFolder}'";
            throw new InputException($"{nameOrFile} is {kind}: create a submission from it with --write DIR, and grade that");
        }

        if (File.Exists(nameOrFile)) return LoadMutant(nameOrFile);
        string hint = Nearest.Hint(
            nameOrFile.Shown, Files(Folder, Extension).Select(path => Path.GetFileNameWithoutExtension(path)), $"the mutants are in {Folder}");
        throw new InputException($"there is no mutant or file '{nameOrFile}'; {hint}");
    }

    /// <summary>Whether a file is an attack or a variant, which is graded as a submission.</summary>
    public static bool IsSubmission(string path) =>
        (IsAttack(path) || path.EndsWith(VariantExtension, StringComparison.Ordinal)) && File.Exists(path);

    public static bool IsStub(string path) => IsSubmission(path) && new FileInfo(path).Directory?.Name == StubsFolder;

    private static bool IsAttack(string path) => path.EndsWith(".attack", StringComparison.Ordinal);

    private Mutant LoadStub(UserPath path)
    {
        var edits = EditFile.Read(path, "title", "part");
        return ApplyEdits(path, edits, StubKeys) with { Stub = Stub.Of(edits) };
    }

    // The edits apply to the reference, unless the line 'base:' names a folder with another solution.
    private Mutant ApplyEdits(UserPath path, EditFile edits, string[] keys)
    {
        string? name = edits.Header.GetValueOrDefault("base");
        string? baseFolder = name is null ? null : Path.GetFullPath(Path.Combine(Path.GetDirectoryName(path)!, name));
        if (baseFolder is not null && !Directory.Exists(baseFolder))
            throw new InputException($"{path}: there is no folder '{name}' beside this file; correct or remove the line 'base:'");
        var files = edits.Change(baseFolder is null ? Reference : LoadFolder(baseFolder).Files, _lab.Name);
        return new Mutant(Path.GetFileNameWithoutExtension(path), edits.Header["title"], "", [], files)
        {
            Warnings = edits.UnknownKeys(keys),
        };
    }

    private IEnumerable<Mutant> VariantsIn(string folder) =>
        Files(folder, VariantExtension).Select(path => LoadAttackOrVariant(path)).Concat(Folders(folder).Select(LoadFolder));

    private Mutant LoadFolder(string folder) =>
        new(Path.GetFileName(folder), "", "", [], new SubmissionLocator(_catalog, _lab).Read(folder).Files);

    private static string[] Files(string folder, string extension) => Grader.Folders.FilesIn(folder, "*" + extension);

    private static string[] Folders(string folder) => Directory.Exists(folder)
        ? [.. Directory.EnumerateDirectories(folder).Order(StringComparer.Ordinal)]
        : [];

    private Mutant LoadMutant(UserPath path)
    {
        var file = EditFile.Read(path, "title", "rule", "expect");
        var header = file.Header;
        if (file.ListOf("expect").FirstOrDefault(kind => !Kinds.Contains(kind)) is { } unknown)
            throw new InputException($"{path}: 'expect' names an unknown kind '{unknown}'; kinds are {string.Join(", ", Kinds)}");
        var files = file.Change(Reference, _lab.Name);
        return new Mutant(Path.GetFileNameWithoutExtension(path), header["title"], header["rule"], file.ListOf("expect"), files)
        {
            Warnings = file.UnknownKeys(MutantKeys),
            Breaks = file.ListOf("breaks"),
            Share = header.GetValueOrDefault("share") is { } share ? FailureShare.Parse(path.Shown, share) : null,
            ShownIn = header.GetValueOrDefault("shows")?.Split(':', ' ', ',')[0],
        };
    }
}

/// <summary>Picks some mutants of a bank, by a key such as a commit's hash.</summary>
internal static class MutantSample
{
    /// <summary>Picks the same mutants for the same key on every machine, and keeps their order.</summary>
    public static IReadOnlyList<Mutant> Of(IReadOnlyList<Mutant> mutants, int count, string key)
    {
        var picked = mutants.OrderBy(Rank, StringComparer.Ordinal).Take(count).ToHashSet();
        return [.. mutants.Where(picked.Contains)];

        string Rank(Mutant mutant) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes($"{key}\n{mutant.Name}")));
    }
}
