namespace Labs.Wire;

/// <summary>Writes the names of types as in C# source code.</summary>
internal static class SourceName
{
    // A generic record can contain itself with type arguments that double in length at each level.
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

    public static string WithArticle(string name) =>
        (name[0] is 'a' or 'A' or 'e' or 'E' or 'i' or 'I' or 'o' or 'O' ? "an " : "a ") + name;

    /// <summary>Returns the name in an assembly, without the hash of a path that the modifier <c>file</c> puts before it.</summary>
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
        if (type.Sort == TypeSort.Array)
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
