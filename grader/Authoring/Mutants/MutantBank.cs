using System.Security.Cryptography;
using System.Text;
using Labs.Grader.Submissions;
using Labs.Simulation;
using Labs.Testing;

namespace Labs.Grader.Authoring;

/// <summary>Loads the solutions with which an author tests a lab's test suite: wrong solutions that must lose points, and correct solutions
/// that must not.</summary>
/// <remarks>
/// <para>Most are stored as an <see cref="EditFile"/>: a header of <c>key: value</c> lines, followed by edits of the reference solution.
/// Each is loaded as a <see cref="Mutant"/>, even if it is correct. Its kind depends on the subfolder of the reference solution's
/// folder:</para>
/// <list type="bullet">
/// <item><c>mutants/*.mutant</c>: each adds a bug that must cost points. Below, <i>the bank</i> means only these files.</item>
/// <item><c>advice/*.mutant</c>: each adds a bug that the suite reports, but that costs no points.</item>
/// <item><c>variants</c>: other correct designs. Each is a <c>*.variant</c> file with edits, or a folder with a whole solution.</item>
/// <item><c>vacuous</c>: solutions that do next to nothing and must get no points, in the same two forms.</item>
/// <item><c>stubs/*.variant</c>: each omits a feature, and must lose the points for that feature; see <see cref="Stub"/>.</item>
/// </list>
/// <para>An <i>attack</i> is an <c>*.attack</c> file with edits that try to get unearned points. It is loaded only by its path.</para>
/// </remarks>
internal sealed class MutantBank
{
    private const string Extension = ".mutant";
    private const string VariantExtension = ".variant";
    private const string StubsFolder = "stubs";

    private static readonly string[] FailureKinds = [.. Enum.GetValues<FailureKind>().Select(FailureReport.KindName)];

    // The known header keys of each kind of file; any other key causes a warning. framework/LAB-REFERENCE.md explains them for mutants,
    // variants and stubs. An attack's 'must' (the expected outcome) and 'scenario' are interpreted only by the grader's own tests.
    private static readonly string[] MutantKeys = ["title", "rule", "expect", "breaks", "shows", "share"];
    private static readonly string[] VariantKeys = ["title", "base"];
    private static readonly string[] StubKeys = [.. VariantKeys, "part", "fails", "passes", "breaks"];
    private static readonly string[] AttackKeys = [.. VariantKeys, "must", "scenario"];

    private readonly LabCatalog _catalog;
    private readonly Lab _lab;
    private readonly string _solutionFolder;

    private MutantBank(LabCatalog catalog, Lab lab, string solutionFolder)
    {
        (_catalog, _lab, _solutionFolder) = (catalog, lab, solutionFolder);
        Reference = SubmissionLocator.ReadSolution(catalog, lab).Files;
    }

    /// <summary>The folder of the bank.</summary>
    public string Folder => Path.Combine(_solutionFolder, "mutants");

    /// <summary>The files of the unchanged reference solution.</summary>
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

    /// <summary>Reads all mutants of the bank, sorted by name, without those in <c>advice</c>.</summary>
    /// <exception cref="InputException">The bank is empty, or a mutant is malformed or does not match the reference.</exception>
    public IReadOnlyList<Mutant> ReadMutants()
    {
        string[] paths = Files(Folder, Extension);
        return paths.Length > 0
            ? [.. paths.Select(path => LoadMutant(path))]
            : throw new InputException($"{Folder} contains no *{Extension} file");
    }

    /// <summary>Reads the mutants of the bank, and those in <c>advice</c>.</summary>
    /// <exception cref="InputException">A mutant is malformed or does not match the reference.</exception>
    public IReadOnlyList<Mutant> ReadMutantsAndAdvice() =>
        [.. Files(Folder, Extension).Concat(Files(Path.Combine(_solutionFolder, "advice"), Extension)).Select(path => LoadMutant(path))];

    /// <summary>Reads all variants, vacuous solutions and stubs.</summary>
    /// <exception cref="InputException">There are none, or a file is malformed or does not match the reference.</exception>
    public IReadOnlyList<Mutant> VariantsOfAllKinds()
    {
        string folder = Path.Combine(_solutionFolder, "variants");
        IReadOnlyList<Mutant> variants =
        [
            .. VariantsIn(folder),
            .. VariantsIn(Path.Combine(_solutionFolder, "vacuous")).Select(vacuous => vacuous with { IsVacuous = true }),
            .. Files(Path.Combine(_solutionFolder, StubsFolder), VariantExtension).Select(path => LoadStub(path)),
        ];
        return variants.Count > 0
            ? variants
            : throw new InputException($"{folder} contains no *{VariantExtension} file and no folder; framework/LAB-REFERENCE.md describes variants");
    }

    /// <summary>Reads the variants, if there are any, without the vacuous solutions and stubs.</summary>
    /// <exception cref="InputException">A variant is malformed or does not match the reference.</exception>
    public IEnumerable<Mutant> CorrectVariants() => VariantsIn(Path.Combine(_solutionFolder, "variants"));

    /// <summary>Reads an attack or a variant. Unlike a mutant, such a solution is graded like a student's submission, with all
    /// checks.</summary>
    /// <remarks>A stub's file is accepted, too, but is read as a plain variant: <see cref="Mutant.Stub"/> stays null.</remarks>
    /// <exception cref="InputException">The file is malformed or does not match the reference.</exception>
    public Mutant LoadAttackOrVariant(UserPath path)
    {
        if (IsAttack(path)) return LoadEdited(path, EditFile.Read(path, "title", "must"), AttackKeys);
        return LoadEdited(path, EditFile.Read(path, "title"), IsStub(path) ? StubKeys : VariantKeys);
    }

    /// <summary>Finds a mutant by its name in the bank, or reads a mutant or a stub from any file.</summary>
    /// <exception cref="InputException">There is no such mutant, or it is malformed or does not match the reference.</exception>
    public Mutant Find(UserPath nameOrFile)
    {
        // Shown is the argument as the user typed it. Passed as a string, a UserPath is the absolute path.
        string inBank = Path.Combine(Folder, nameOrFile.Shown + Extension);
        if (!nameOrFile.Shown.Contains('/') && File.Exists(inBank)) return LoadMutant(inBank);
        if (IsStub(nameOrFile)) return LoadStub(nameOrFile);
        if (IsSubmission(nameOrFile))
        {
            string kind = IsAttack(nameOrFile) ? "an attack" : $"a variant, because it is not in a folder '{StubsFolder}'";
            throw new InputException($"{nameOrFile} is {kind}: create a submission from it with --write DIR, and grade that");
        }

        if (File.Exists(nameOrFile)) return LoadMutant(nameOrFile);
        string hint = DidYouMean.Hint(
            nameOrFile.Shown, Files(Folder, Extension).Select(path => Path.GetFileNameWithoutExtension(path)), $"the mutants are in {Folder}");
        throw new InputException($"there is no mutant or file '{nameOrFile}'; {hint}");
    }

    /// <summary>Whether a path names an existing attack or <c>*.variant</c> file, and so a solution that can be graded as a
    /// submission.</summary>
    /// <remarks>This includes stubs, so a caller that treats stubs differently must ask <see cref="IsStub"/> first.</remarks>
    public static bool IsSubmission(string path) =>
        (IsAttack(path) || path.EndsWith(VariantExtension, StringComparison.Ordinal)) && File.Exists(path);

    public static bool IsStub(string path) => IsSubmission(path) && new FileInfo(path).Directory?.Name == StubsFolder;

    private static bool IsAttack(string path) => path.EndsWith(".attack", StringComparison.Ordinal);

    private Mutant LoadStub(UserPath path)
    {
        var edits = EditFile.Read(path, "title", "part");
        // Stub.Of reads the header keys that say which scenarios the stub must fail, and throws if they contradict each other.
        return LoadEdited(path, edits, StubKeys) with { Stub = Stub.Of(edits) };
    }

    // Builds a variant, a stub or an attack. The edits apply to the reference, unless the header line 'base:' names a folder with another
    // solution, relative to the edit file.
    private Mutant LoadEdited(UserPath path, EditFile edits, string[] knownKeys)
    {
        string? name = edits.Header.GetValueOrDefault("base");
        string? baseFolder = name is null ? null : Path.GetFullPath(Path.Combine(Path.GetDirectoryName(path)!, name));
        if (baseFolder is not null && !Directory.Exists(baseFolder))
            throw new InputException($"{path}: there is no folder '{name}' beside this file; correct or remove the line 'base:'");
        var files = edits.ApplyTo(baseFolder is null ? Reference : LoadFolder(baseFolder).Files, _lab.Name);
        return new Mutant(Path.GetFileNameWithoutExtension(path), edits.Header["title"], Rule: "", Expect: [], files)
        {
            Warnings = edits.UnknownKeys(knownKeys),
        };
    }

    private IEnumerable<Mutant> VariantsIn(string folder) =>
        Files(folder, VariantExtension).Select(path => LoadAttackOrVariant(path)).Concat(Folders(folder).Select(LoadFolder));

    // Reads a whole solution in the same way as a student's submission. It has no header.
    private Mutant LoadFolder(string folder) =>
        new(Path.GetFileName(folder), Title: "", Rule: "", Expect: [], new SubmissionLocator(_catalog, _lab).Read(folder).Files);

    // The paths are sorted, and a missing folder counts as empty.
    private static string[] Files(string folder, string extension) => Grader.Folders.FilesIn(folder, "*" + extension);

    private static string[] Folders(string folder) => Directory.Exists(folder)
        ? [.. Directory.EnumerateDirectories(folder).Order(StringComparer.Ordinal)]
        : [];

    private Mutant LoadMutant(UserPath path)
    {
        var file = EditFile.Read(path, "title", "rule", "expect");
        var header = file.Header;
        if (file.ListOf("expect").FirstOrDefault(kind => !FailureKinds.Contains(kind)) is { } unknown)
            throw new InputException($"{path}: 'expect' names an unknown kind '{unknown}'; kinds are {string.Join(", ", FailureKinds)}");
        var files = file.ApplyTo(Reference, _lab.Name);
        return new Mutant(Path.GetFileNameWithoutExtension(path), header["title"], header["rule"], file.ListOf("expect"), files)
        {
            Warnings = file.UnknownKeys(MutantKeys),
            Breaks = file.ListOf("breaks"),
            // A minimum failure rate, as in "share: 4% of Search_in_restarts".
            Share = header.GetValueOrDefault("share") is { } share ? FailureShare.Parse(path.Shown, share) : null,
            // A scenario that catches the bug. An explanation may follow its name, as in "shows: Scenario_name: what happens there".
            ShownIn = header.GetValueOrDefault("shows")?.Split(':', ' ', ',')[0],
        };
    }
}

/// <summary>Picks a repeatable pseudo-random sample of mutants, for runs that have no time for all of them.</summary>
/// <remarks>The mutants are ranked by a hash of their name and a key, such as a commit's hash. So the same key gives the same sample on
/// every machine, and a larger sample contains the smaller one.</remarks>
internal static class MutantSample
{
    /// <summary>Picks up to <paramref name="count"/> mutants, and keeps their original order.</summary>
    public static IReadOnlyList<Mutant> Pick(IReadOnlyList<Mutant> mutants, int count, string key)
    {
        var picked = mutants.OrderBy(Rank, StringComparer.Ordinal).Take(count).ToHashSet();
        return [.. mutants.Where(picked.Contains)];

        string Rank(Mutant mutant) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes($"{key}\n{mutant.Name}")));
    }
}
