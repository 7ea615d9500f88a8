using System.Reflection;
using System.Runtime.Loader;

namespace Labs.Checking.Models;

/// <summary>A type with its supertypes and its known subclasses.</summary>
internal sealed class TypeFamily(Type type)
{
    public Type Type => type;

    /// <summary>The type's name without its type arguments.</summary>
    public string Name { get; } = type.Name.Split('`')[0];

    /// <summary>Its base classes, the type itself, and its interfaces, in an order that is the same on every machine.</summary>
    public Type[] Supertypes { get; } =
        [.. ClassesOf(type), .. type.GetInterfaces().OrderBy(candidate => candidate.ToString(), StringComparer.Ordinal)];

    /// <summary>The concrete subclasses in the type's own assembly; for a public type, only the public ones. The base library's types
    /// have none.</summary>
    public Type[] Cases => field ??= type.IsSealed || TypeOrigin.IsLibrary(type) ? [] : Array.FindAll(type.Assembly.GetTypes(), IsCase);

    public bool IsException => type.IsAssignableTo(typeof(Exception));

    /// <summary>Lists the base classes, beginning with the topmost, and then the type itself.</summary>
    public static IEnumerable<Type> ClassesOf(Type? type) => type is null ? [] : ClassesOf(type.BaseType).Append(type);

    public static Type DefinitionOf(Type type) => type.IsGenericType ? type.GetGenericTypeDefinition() : type;

    /// <summary>Finds the first supertype with one of some definitions. For example, <c>ISet&lt;&gt;</c> finds
    /// <c>ISet&lt;int&gt;</c>.</summary>
    public Type? FindSupertype(params Type[] definitions) =>
        Array.Find(Supertypes, candidate => definitions.Contains(DefinitionOf(candidate)));

    public bool Is(params Type[] definitions) => FindSupertype(definitions) is not null;

    private bool IsCase(Type other) => !other.IsAbstract && (other.IsVisible || !type.IsVisible)
        && ClassesOf(other.BaseType).Concat(other.GetInterfaces()).Select(DefinitionOf).Contains(DefinitionOf(type));
}

/// <summary>Says whether a type comes from .NET's base library or from a submission. All other types count as the lab's.</summary>
internal static class TypeOrigin
{
    /// <summary>The name of each load context that holds a submission.</summary>
    public const string SubmissionContext = "subject";

    public static bool IsLibrary(Type type) => type.IsArray || type.Namespace?.Split('.')[0] == nameof(System);

    public static bool IsSubmission(Assembly assembly) => AssemblyLoadContext.GetLoadContext(assembly)?.Name == SubmissionContext;
}
