using System.Reflection;
using System.Runtime.Loader;

namespace Labs.Checking.Models;

/// <summary>Answers questions about a type's supertypes and subclasses, from which <see cref="ContentShape"/> decides how values of the
/// type are compared.</summary>
/// <remarks>The checker compares values by texts such as <c>Point(1, 2)</c>, and stored histories contain those texts. So no answer may
/// depend on the unspecified order in which reflection lists interfaces.</remarks>
internal sealed class TypeFamily(Type type)
{
    public Type Type => type;

    /// <summary>The type's name without the generic arity suffix: <c>List</c> for <c>List`1</c>.</summary>
    public string Name { get; } = type.Name.Split('`')[0];

    /// <summary>The base classes from the topmost down, the type itself, and then its interfaces, sorted by name.</summary>
    public Type[] Supertypes { get; } =
        [.. ClassesOf(type), .. type.GetInterfaces().OrderBy(candidate => candidate.ToString(), StringComparer.Ordinal)];

    /// <summary>The concrete subclasses or implementations in the type's own assembly, such as <c>Found</c> and <c>Missing</c> for an
    /// abstract <c>Result</c>.</summary>
    /// <remarks>For a public type, only the public subtypes count. For a type of .NET's base library, the array is empty.</remarks>
    public Type[] Cases =>
        field ??= type.IsSealed || TypeOrigin.IsLibrary(type) ? [] : Array.FindAll(type.Assembly.GetTypes(), IsConcreteSubtype);

    public bool IsException => type.IsAssignableTo(typeof(Exception));

    /// <summary>Lists the base classes, beginning with the topmost, and then the type itself.</summary>
    public static IEnumerable<Type> ClassesOf(Type? type) => type is null ? [] : ClassesOf(type.BaseType).Append(type);

    /// <summary>Strips the type arguments, if any: <c>List&lt;int&gt;</c> becomes <c>List&lt;&gt;</c>.</summary>
    public static Type DefinitionOf(Type type) => type.IsGenericType ? type.GetGenericTypeDefinition() : type;

    /// <summary>Returns the first of <see cref="Supertypes"/> that matches any of the given types, ignoring type arguments; null if none
    /// does. For example, <c>ISet&lt;&gt;</c> finds <c>ISet&lt;int&gt;</c>.</summary>
    public Type? FindSupertype(params Type[] definitions) =>
        Array.Find(Supertypes, candidate => definitions.Contains(DefinitionOf(candidate)));

    /// <summary>Whether the type is, extends or implements any of the given types, ignoring type arguments.</summary>
    public bool Is(params Type[] definitions) => FindSupertype(definitions) is not null;

    private bool IsConcreteSubtype(Type other) => !other.IsAbstract && (other.IsVisible || !type.IsVisible)
        && ClassesOf(other.BaseType).Concat(other.GetInterfaces()).Select(DefinitionOf).Contains(DefinitionOf(type));
}

/// <summary>Says whether a type comes from .NET's base library or from a submission. All other types count as the lab's.</summary>
internal static class TypeOrigin
{
    /// <summary>The name given to every <see cref="AssemblyLoadContext"/> that loads a submission, by which its assemblies are
    /// recognized.</summary>
    public const string SubmissionContext = "subject";

    public static bool IsLibrary(Type type) => type.IsArray || type.Namespace?.Split('.')[0] == nameof(System);

    public static bool IsSubmission(Assembly assembly) => AssemblyLoadContext.GetLoadContext(assembly)?.Name == SubmissionContext;
}
