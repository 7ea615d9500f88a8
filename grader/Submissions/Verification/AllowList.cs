using System.Collections.Frozen;
using Mono.Cecil;

namespace Labs.Grader.Submissions;

/// <summary>The types and members of the .NET base library that a submission may use.</summary>
/// <remarks>
/// <para>A list of bans alone would let through any API that nobody has thought of, such as one from a new version of .NET. So everything
/// that is not on this list is forbidden. <see cref="BanList"/> complements it by forbidding single overloads, and by suggesting
/// replacements.</para>
/// <para>A line such as <c>System.Action`1</c> allows a type with all its members. A line such as
/// <c>System.Buffer: BlockCopy ByteLength</c> allows only the named members, with all their overloads. The nested types of a listed type
/// are always allowed in full.</para>
/// <para>The file is in <c>framework/Labs.Framework</c>. <c>CoverageTests</c> checks that it lists exactly what is not banned, because a
/// student's build checks only the bans, and must refuse the same code as the grader.</para>
/// </remarks>
internal sealed class AllowList
{
    private const string FileName = "AllowedTypes.txt";

    // Maps the name of each listed type to the names of its allowed members, or to null if all members are allowed.
    private readonly FrozenDictionary<string, FrozenSet<string>?> _types;

    public AllowList(IEnumerable<string> lines) => _types = lines
        .Where(line => line.Length > 0 && !line.StartsWith("//", StringComparison.Ordinal))
        .Select(line => line.Split(':', 2))
        .ToFrozenDictionary(parts => parts[0], parts => parts.Length > 1 ? parts[1].Trim().Split(' ').ToFrozenSet() : null);

    /// <summary>Reads the list from the grader's folder.</summary>
    /// <exception cref="GraderException">The file is missing.</exception>
    public static AllowList Read()
    {
        try
        {
            return new AllowList(File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, FileName)));
        }
        catch (IOException error)
        {
            throw new GraderException($"the list of allowed types can't be read: {error.Message}");
        }
    }

    /// <summary>Whether the list allows a type or member of the base library.</summary>
    public bool Allows(MemberReference member)
    {
        // GetElementType strips type arguments, so that List<int> is looked up as List`1.
        var type = (member as TypeReference ?? member.DeclaringType).GetElementType();
        bool isNested = type.DeclaringType is not null;
        while (type.DeclaringType is { } outer) type = outer;
        // The list names only outermost types, by their documentation ids without the prefix "T:".
        if (!_types.TryGetValue(DocumentationId.Of(type)[2..], out var members)) return false;
        return members is null || isNested || member is TypeReference || members.Contains(NameOf(member));
    }

    // Accessors are listed by the name of their property or event.
    private static string NameOf(MemberReference member) =>
        member is MethodReference && member.Name.Split('_', 2) is ["get" or "set" or "add" or "remove", var name] ? name : member.Name;
}
