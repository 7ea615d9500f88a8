namespace Labs.Wire;

/// <summary>Spells a type as a student would write it, such as <c>List&lt;int?&gt;</c> in place of <c>List`1</c>, for error messages and
/// reports. Namespaces and enclosing types are left out.</summary>
internal static class SourceName
{
    // A generic record can contain itself with type arguments that double in length at each level. So deeper arguments are shown as "...".
    private const int DepthMax = 8;

    private static readonly Dictionary<string, string> Keywords = new(StringComparer.Ordinal)
    {
        ["System.Boolean"] = "bool",
        ["System.Byte"] = "byte",
        ["System.SByte"] = "sbyte",
        ["System.Int16"] = "short",
        ["System.UInt16"] = "ushort",
        ["System.Int32"] = "int",
        ["System.UInt32"] = "uint",
        ["System.Int64"] = "long",
        ["System.UInt64"] = "ulong",
        ["System.IntPtr"] = "nint",
        ["System.UIntPtr"] = "nuint",
        ["System.Single"] = "float",
        ["System.Double"] = "double",
        ["System.Decimal"] = "decimal",
        ["System.Char"] = "char",
        ["System.String"] = "string",
        ["System.Object"] = "object",
    };

    public static string Of(TypeView type) => Of(type, 0);

    /// <summary>Returns a type's name with its article, such as <c>an int</c> or <c>a DateTime</c>.</summary>
    public static string WithArticle(TypeView type) => type.IsTuple ? $"a tuple {type}" : WithArticle(Of(type));

    /// <summary>Puts "a" or "an" before a name. A name that begins with U gets "a", as in "a uint".</summary>
    public static string WithArticle(string name) =>
        (name[0] is 'a' or 'A' or 'e' or 'E' or 'i' or 'I' or 'o' or 'O' ? "an " : "a ") + name;

    /// <summary>Returns the type's metadata name, such as <c>Ok`1</c>, without the prefix that the compiler gives to a <c>file</c>
    /// type.</summary>
    /// <remarks>The compiler names <c>file record Put</c> as <c>&lt;FileName&gt;F{hash}__Put</c>, where the hash depends on the source
    /// file's path.</remarks>
    public static string Declared(TypeView type)
    {
        string name = type.MetadataName;
        int hash = name.IndexOf(">F", StringComparison.Ordinal);
        int end = hash < 0 ? -1 : name.IndexOf("__", hash, StringComparison.Ordinal);
        return end < 0 ? name : name.Remove(0, end + 2);
    }

    private static string Of(TypeView type, int depth)
    {
        if (depth > DepthMax)
            return "...";
        // An array's only argument is its element type.
        if (type.Category == TypeCategory.Array)
            return $"{Arguments()}[{new string(',', type.Rank - 1)}]";
        if (Keywords.TryGetValue(type.Id, out string? keyword))
            return keyword;
        if (type.Id == "System.Nullable`1")
            return $"{Arguments()}?";
        if (type.IsTuple)
            return $"({Arguments()})";
        if (type.IsAnonymous)
            return "anonymous type";
        string[] parts = Declared(type).Split('`');
        return parts.Length == 1 ? parts[0] : $"{parts[0]}<{Arguments()}>";

        string Arguments() => string.Join(", ", type.Arguments.Select(argument => Of(argument, depth + 1)));
    }
}
