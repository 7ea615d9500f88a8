using System.Runtime.CompilerServices;
using Microsoft.CodeAnalysis;
using NUnit.Framework;

namespace Labs.Fence.Tests;

/// <summary>
/// Checks that each namespace of the base library, each type that deals with threads and tasks, and each member of partly banned types is
/// either banned or listed here. A new version of .NET that adds one fails this test until it is added to a list.
/// </summary>
[TestFixture]
internal sealed class CoverageTests
{
    private static readonly string[] AllowedNamespaces =
    [
        "System", "System.Buffers", "System.Buffers.Binary", "System.Buffers.Text", "System.Collections", "System.Collections.Generic",
        "System.Collections.Immutable", "System.Collections.ObjectModel", "System.Diagnostics", "System.Diagnostics.CodeAnalysis",
        "System.Globalization", "System.Linq", "System.Numerics", "System.Reflection", "System.Resources", "System.Runtime",
        "System.Runtime.CompilerServices", "System.Runtime.ExceptionServices",
        "System.Runtime.Versioning", "System.Text", "System.Text.Encodings.Web", "System.Text.Json", "System.Text.Json.Nodes",
        "System.Text.Json.Serialization",
        "System.Text.RegularExpressions", "System.Text.Unicode", "System.Threading", "System.Threading.Channels",
        "System.Threading.Tasks", "System.Threading.Tasks.Sources",
    ];

    // These are classes and structs. Enums, delegates, exceptions and event arguments do nothing by themselves.
    private static readonly string[] AllowedThreadingTypes =
    [
        "CancellationToken", "CancellationTokenRegistration", "CancellationTokenSource", "Interlocked", "LazyInitializer", "Lock",
        "Monitor", "PeriodicTimer", "Timeout", "Volatile",
        "Task", "Task<TResult>", "TaskAsyncEnumerableExtensions", "TaskCompletionSource", "TaskCompletionSource<TResult>", "ValueTask",
        "ValueTask<TResult>",
        "BoundedChannelOptions", "Channel", "Channel<T>", "Channel<TWrite, TRead>", "ChannelOptions", "ChannelReader<T>",
        "ChannelWriter<T>", "UnboundedChannelOptions", "UnboundedPrioritizedChannelOptions<T>",
    ];

    private static readonly Dictionary<string, string> AllowedMembers = new()
    {
        ["System.Threading.Tasks.Task"] = "AsyncState CompletedTask CreationOptions Delay Dispose Exception FromCanceled FromException"
            + " FromResult GetAwaiter IsCanceled IsCompleted IsCompletedSuccessfully IsFaulted Status WaitAsync WhenAll WhenAny Yield",
        ["System.Threading.Tasks.Task`1"] = "GetAwaiter WaitAsync",
        ["System.Threading.Tasks.ValueTask"] = ".ctor CompletedTask Equals FromCanceled FromException FromResult GetAwaiter GetHashCode"
            + " IsCanceled IsCompleted IsCompletedSuccessfully IsFaulted op_Equality op_Inequality",
        ["System.Threading.CancellationTokenSource"] = ".ctor Cancel CreateLinkedTokenSource Dispose IsCancellationRequested"
            + " Token TryReset",
        ["System.Threading.CancellationToken"] = ".ctor CanBeCanceled Equals GetHashCode IsCancellationRequested None op_Equality"
            + " op_Inequality Register ThrowIfCancellationRequested",
        ["System.Threading.Channels.ChannelReader`1"] = "CanCount CanPeek Count ReadAsync TryPeek TryRead WaitToReadAsync",
        ["System.Threading.Channels.ChannelWriter`1"] = "Complete TryComplete TryWrite WaitToWriteAsync WriteAsync",
        ["System.Threading.Lock"] = ".ctor Enter EnterScope Exit IsHeldByCurrentThread TryEnter",
        ["System.Threading.Tasks.TaskAsyncEnumerableExtensions"] = "WithCancellation",
        ["System.TimeProvider"] = "CreateTimer GetElapsedTime GetLocalNow GetTimestamp GetUtcNow LocalTimeZone TimestampFrequency",
        ["System.Console"] = "Write WriteLine",
        ["System.Environment"] = "NewLine",
        ["System.GC"] = "KeepAlive SuppressFinalize",
        ["System.Random"] = "GetHexString GetItems GetString Next NextBytes NextDouble NextInt64 NextSingle Shuffle",
    };

    [Test]
    public void Every_namespace_of_the_base_library_is_banned_or_allowed()
    {
        var notBanned = Namespaces(StudentCompiler.Library.GlobalNamespace)
            .Where(space => space.GetTypeMembers().Any(IsPublic) && !BanList.Covers(space))
            .Select(space => space.ToDisplayString())
            .Where(name => !name.StartsWith("Labs", StringComparison.Ordinal));

        Assert.That(notBanned, Is.EquivalentTo(AllowedNamespaces));
    }

    [Test]
    public void Every_type_for_threads_and_tasks_is_banned_or_allowed()
    {
        string[] spaces = ["N:System.Threading", "N:System.Threading.Tasks", "N:System.Threading.Channels"];
        var notBanned = spaces
            .SelectMany(id => ((INamespaceSymbol)BanList.Find(id)!).GetTypeMembers())
            .Where(type => IsPublic(type) && type.TypeKind is TypeKind.Class or TypeKind.Struct && !BanList.Covers(type) && !IsInert(type))
            .Select(type => type.ToDisplayString(SymbolDisplayFormat.MinimallyQualifiedFormat));

        Assert.That(notBanned, Is.EquivalentTo(AllowedThreadingTypes));
    }

    [TestCaseSource(nameof(AllowedMembers))]
    public void Every_member_of_a_partly_banned_type_is_banned_or_allowed(KeyValuePair<string, string> type)
    {
        var notBanned = BanList.PublicMembers((INamedTypeSymbol)BanList.Find("T:" + type.Key)!)
            .Where(member => !BanList.Covers(member))
            .Select(member => member.Name)
            .Distinct();

        Assert.That(notBanned, Is.EquivalentTo(type.Value.Split(' ')));
    }

    /// <summary>The grader refuses types that are not on the list of allowed ones, so a build must refuse the same types.</summary>
    [Test]
    public void The_list_of_allowed_types_has_exactly_those_that_are_not_banned()
    {
        string approved = Path.Combine(Folder(), "../../Labs.Framework/AllowedTypes.txt");
        string[] header = [.. File.ReadLines(approved).TakeWhile(line => line.StartsWith("//", StringComparison.Ordinal))];
        string actual = string.Concat(header.Concat(AllowedTypes()).Select(line => line + "\n"));

        ApprovedFile.Check(actual, approved);
    }

    private static IEnumerable<string> AllowedTypes() => Namespaces(StudentCompiler.Library.GlobalNamespace)
        .SelectMany(space => space.GetTypeMembers())
        .Where(type => IsPublic(type) && !BanList.Covers(type) && IsOfTheBaseLibrary(type))
        .Select(Line)
        .Order(StringComparer.Ordinal);

    private static string Line(INamedTypeSymbol type)
    {
        string name = type.ContainingNamespace.ToDisplayString() + "." + type.MetadataName;
        // Includes the members that derived classes can use.
        var members = type.GetMembers()
            .Where(member =>
                member.DeclaredAccessibility is Accessibility.Public or Accessibility.Protected or Accessibility.ProtectedOrInternal)
            .Where(member => member is not IMethodSymbol { AssociatedSymbol: not null })
            .ToList();
        if (!members.Exists(BanList.Covers))
            return name;
        var allowed = members.Where(member => !BanList.Covers(member)).Select(member => member.MetadataName).Distinct();
        return $"{name}: {string.Join(' ', allowed.Order(StringComparer.Ordinal))}".TrimEnd();
    }

    private static bool IsOfTheBaseLibrary(INamedTypeSymbol type) =>
        !type.ContainingAssembly.Name.StartsWith("Labs.", StringComparison.Ordinal)
        && !SymbolEqualityComparer.Default.Equals(type.ContainingAssembly, StudentCompiler.Library.Assembly);

    private static string Folder([CallerFilePath] string path = "") => Path.GetDirectoryName(path)!;

    private static IEnumerable<INamespaceSymbol> Namespaces(INamespaceSymbol space) =>
        space.GetNamespaceMembers().SelectMany(Namespaces).Prepend(space);

    private static bool IsPublic(INamedTypeSymbol type) => type.DeclaredAccessibility == Accessibility.Public;

    private static bool IsInert(INamedTypeSymbol type) =>
        type.Name.EndsWith("Exception", StringComparison.Ordinal)
        || type.Name.EndsWith("EventArgs", StringComparison.Ordinal)
        || type.Name is "AsyncLocalValueChangedArgs" or "LockCookie" or "NamedWaitHandleOptions" or "ParallelLoopResult"
        || (type.IsStatic && type.Name.EndsWith("Acl", StringComparison.Ordinal))
        || type.Name is "ThreadingAclExtensions";
}
