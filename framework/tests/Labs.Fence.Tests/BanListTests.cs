using Microsoft.CodeAnalysis;
using NUnit.Framework;

namespace Labs.Fence.Tests;

/// <summary>Checks that each line of the ban list names a real symbol, and that no overload is missing.</summary>
[TestFixture]
internal sealed class BanListTests
{
    // These overloads of banned names are allowed, because they wait on the node's clock or don't wait.
    private static readonly HashSet<string> AllowedOverloads =
    [
        "M:System.Threading.Tasks.Task.WaitAsync(System.Threading.CancellationToken)",
        "M:System.Threading.Tasks.Task.WaitAsync(System.TimeSpan,System.TimeProvider)",
        "M:System.Threading.Tasks.Task.WaitAsync(System.TimeSpan,System.TimeProvider,System.Threading.CancellationToken)",
        "M:System.Threading.Tasks.Task`1.WaitAsync(System.Threading.CancellationToken)",
        "M:System.Threading.Tasks.Task`1.WaitAsync(System.TimeSpan,System.TimeProvider)",
        "M:System.Threading.Tasks.Task`1.WaitAsync(System.TimeSpan,System.TimeProvider,System.Threading.CancellationToken)",
        "M:System.Threading.Tasks.Task.Delay(System.TimeSpan,System.TimeProvider)",
        "M:System.Threading.CancellationTokenSource.#ctor",
        "M:System.Threading.CancellationTokenSource.#ctor(System.TimeSpan,System.TimeProvider)",
        "M:System.Threading.PeriodicTimer.#ctor(System.TimeSpan,System.TimeProvider)",
        "M:System.Threading.Lock.TryEnter",
        "M:System.Type.GetType",
    ];

    [Test]
    public void Every_line_names_a_symbol_of_the_base_library()
    {
        Assert.That(BanList.Lines.Select(line => line.Id).Where(id => BanList.Find(id) is null), Is.Empty);
    }

    [Test]
    public void Every_line_says_in_a_sentence_what_to_use_instead()
    {
        Assert.That(BanList.Lines.Where(line => !line.Fix.EndsWith('.') || line.Fix.Length < 20), Is.Empty);
    }

    [Test]
    public void Servers_and_scenarios_each_get_only_their_own_advice()
    {
        string list = Path.ChangeExtension(StudentCompiler.BannedSymbolsPath, "Scenarios.txt");
        var code = StudentCompiler.Library.AddSyntaxTrees(StudentCompiler.Parse("class C { Task M() => Task.Delay(1); }", "C.cs"));

        var error = StudentCompiler.Errors(code, StudentCompiler.BannedSymbolsPath, list)["C.cs"].Single();

        Assert.That(error.GetMessage(null), Does.Contain("use cluster.PassAsync(time)"));
        Assert.That(BanList.Lines.Select(line => line.Fix), Has.None.Contains("cluster."));
        Assert.That(
            File.ReadLines(list).Where(line => line is [_, ':', ..]).Select(line => line.Split(';')[0]),
            Is.SubsetOf(BanList.Lines.Select(line => line.Id)));
    }

    [Test]
    public void No_symbol_is_listed_twice()
    {
        Assert.That(BanList.Lines.Select(line => line.Id), Is.Unique);
    }

    [Test]
    public void A_ban_of_a_method_covers_each_of_its_overloads()
    {
        var missed = BanList.Symbols
            .Where(symbol => symbol is IMethodSymbol)
            .SelectMany(symbol => BanList.PublicMembers(symbol.ContainingType).Where(other => other.Name == symbol.Name))
            .Select(overload => overload.GetDocumentationCommentId()!)
            .Where(id => !BanList.Covers(BanList.Find(id)) && !IsMatchWithoutTime(id))
            .ToHashSet();

        Assert.That(missed, Is.EquivalentTo(AllowedOverloads));
    }

    private static bool IsMatchWithoutTime(string id) =>
        id.StartsWith("M:System.Text.RegularExpressions.Regex.", StringComparison.Ordinal)
        && !id.Contains("TimeSpan", StringComparison.Ordinal);

    [Test]
    public void A_ban_of_a_generic_type_covers_its_static_factory_and_its_nested_types()
    {
        var relatives = BanList.Symbols.OfType<INamedTypeSymbol>()
            .SelectMany(type => type.ContainingNamespace.GetTypeMembers(type.Name).Concat(type.GetTypeMembers()))
            .Where(type => type is { DeclaredAccessibility: Accessibility.Public, TypeKind: TypeKind.Class or TypeKind.Struct });

        Assert.That(relatives.Where(type => !BanList.Covers(type) && !CreatesNothingBanned(type)), Is.Empty);
    }

    // A static class can also have extension methods for other collections.
    private static bool CreatesNothingBanned(INamedTypeSymbol type) => type.IsStatic && BanList.PublicMembers(type)
        .OfType<IMethodSymbol>()
        .All(method => BanList.Covers(method) || !BanList.Covers(method.ReturnType.OriginalDefinition));

    [TestCase("Task", "Delay", 5)]
    [TestCase("Task", "Run", 8)]
    [TestCase("Task", "ContinueWith", 20)]
    [TestCase("Task`1", "ContinueWith", 20)]
    [TestCase("Task", "WhenEach", 6)]
    public void The_number_of_banned_overloads_matches_a_manual_count(string type, string method, int count)
    {
        string name = $"M:System.Threading.Tasks.{type}.{method}";

        var found = BanList.Lines.Where(line => line.Id.StartsWith(name, StringComparison.Ordinal) && line.Id[name.Length] is '(' or '`');

        Assert.That(found.Count(), Is.EqualTo(count));
    }

    [Test]
    public void The_students_API_is_not_banned()
    {
        Assert.That(BanList.Lines.Where(line => line.Id.Contains("Labs", StringComparison.Ordinal)), Is.Empty);
    }
}
