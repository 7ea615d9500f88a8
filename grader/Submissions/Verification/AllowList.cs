using System.Collections.Frozen;
using Mono.Cecil;

namespace Labs.Grader.Submissions;

/// <summary>The list of allowed APIs in the base library.</summary>
/// <remarks>Everything else is forbidden, including APIs that are still unknown. Each line names a type, which allows all its members. If
/// only some are allowed, their names follow. The nested types of a listed type are always allowed in full.
/// <see cref="BanList"/> forbids single overloads, and suggests replacements.</remarks>
internal sealed class AllowList
{
    private const string FileName = "AllowedTypes.txt";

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

    public bool Allows(MemberReference member)
    {
        var type = (member as TypeReference ?? member.DeclaringType).GetElementType();
        bool isNested = type.DeclaringType is not null;
        while (type.DeclaringType is { } outer) type = outer;
        if (!_types.TryGetValue(DocumentationId.Of(type)[2..], out var members)) return false;
        return members is null || isNested || member is TypeReference || members.Contains(NameOf(member));
    }

    // Accessors are listed by the name of their property or event.
    private static string NameOf(MemberReference member) =>
        member is MethodReference && member.Name.Split('_', 2) is ["get" or "set" or "add" or "remove", var name] ? name : member.Name;
}
