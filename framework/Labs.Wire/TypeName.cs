namespace Labs.Wire;

/// <summary>The names of types as in C# source code.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class TypeName
{
    /// <summary>Returns the type's name, such as <c>List&lt;int&gt;</c>, <c>LogEntry</c>, <c>int?</c>, <c>byte[]</c>.</summary>
    public static string Of(Type type)
    {
        ArgumentNullException.ThrowIfNull(type);
        return SourceName.Of(ReflectedType.Of(type));
    }

    /// <summary>Returns the type's name with its article, such as <c>an int</c> or <c>a DateTime</c>.</summary>
    public static string WithArticle(Type type)
    {
        ArgumentNullException.ThrowIfNull(type);
        return SourceName.WithArticle(ReflectedType.Of(type));
    }
}
