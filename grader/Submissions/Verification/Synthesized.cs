using System.Collections.Frozen;
using Mono.Cecil;

namespace Labs.Grader.Submissions;

/// <summary>Recognizes code that the C# compiler generates, so that the check of a submission's assembly doesn't blame the student for
/// it.</summary>
/// <remarks>
/// <para>Ordinary C# compiles to calls of APIs that students may not call themselves. For example, <c>await</c> calls <c>GetResult</c>, and
/// <c>lock</c> calls <c>Monitor.Enter</c>. If the grader refuses such code over an API that the sources never name, add the API to one of
/// the two sets below. They hold <i>documentation ids</i>, the names that symbols have in XML documentation files.</para>
/// <para>Keep the conditions narrow. A generated use is exempt from the lists of banned and allowed APIs, and a generated type may have
/// mutable static fields. The class with constant data is not searched for forbidden APIs or unsafe code at all.</para>
/// </remarks>
internal static class Synthesized
{
    private const string ConstantDataTypeName = "<PrivateImplementationDetails>";
    private const string FileHashPrefix = ">F";
    private const int FileHashLength = 64;

    // Banned members that the compiler calls for await, lock, typeof, new T(), initializers, ranges and iterators. They are exempt wherever
    // they occur in the assembly. Only the check of the sources catches a student who calls them directly.
    private static readonly FrozenSet<string> Members = FrozenSet.ToFrozenSet(
    [
        "M:System.Runtime.CompilerServices.TaskAwaiter.GetResult",
        "M:System.Runtime.CompilerServices.TaskAwaiter`1.GetResult",
        "M:System.Runtime.CompilerServices.ValueTaskAwaiter.GetResult",
        "M:System.Runtime.CompilerServices.ValueTaskAwaiter`1.GetResult",
        "M:System.Type.GetTypeFromHandle(System.RuntimeTypeHandle)",
        "M:System.Activator.CreateInstance``1",
        "M:System.Runtime.CompilerServices.RuntimeHelpers.InitializeArray(System.Array,System.RuntimeFieldHandle)",
        "M:System.Runtime.CompilerServices.RuntimeHelpers.CreateSpan``1(System.RuntimeFieldHandle)",
        "M:System.Runtime.CompilerServices.RuntimeHelpers.GetSubArray``1(``0[],System.Range)",
        "M:System.Runtime.CompilerServices.RuntimeHelpers.EnsureSufficientExecutionStack",
        "M:System.Runtime.InteropServices.CollectionsMarshal.AsSpan``1(System.Collections.Generic.List{``0})",
        "M:System.Runtime.InteropServices.CollectionsMarshal.SetCount``1(System.Collections.Generic.List{``0},System.Int32)",
        "M:System.Runtime.InteropServices.ImmutableCollectionsMarshal.AsImmutableArray``1(``0[])",
        "P:System.Environment.CurrentManagedThreadId",
        "M:System.Threading.Monitor.Enter(System.Object,System.Boolean@)",
        "M:System.Threading.Monitor.Exit(System.Object)",
    ]);

    // Banned members that a record's generated GetHashCode calls. They are exempt only in methods without source lines, which the student
    // can't have written.
    private static readonly FrozenSet<string> ExemptWithoutSourceLines = FrozenSet.ToFrozenSet(
    [
        "M:System.Object.GetHashCode",
        "M:System.Collections.Generic.EqualityComparer`1.GetHashCode(`0)",
    ]);

    // A generated type is recognized by the angle brackets in its name, which a C# identifier can't contain. But a student's type with the
    // modifier 'file' also gets such a name, and must not pass as generated. That name has the form <FileName>F{hash}__TypeName.
    private static bool IsFileLocal(string name) =>
        name.IndexOf(FileHashPrefix, StringComparison.Ordinal) is > 0 and var mark
        && name[(mark + FileHashPrefix.Length)..] is { Length: > FileHashLength + 2 } rest
        && rest[..FileHashLength].All(char.IsAsciiHexDigitUpper)
        && rest[FileHashLength..].StartsWith("__", StringComparison.Ordinal);

    /// <summary>Whether a type is compiler-generated, such as an iterator's state, a closure or an anonymous type.</summary>
    public static bool IsGeneratedType(TypeReference type) =>
        (type.Name.Contains('<', StringComparison.Ordinal) && !IsFileLocal(type.Name))
        || (type.DeclaringType is { } outer && IsGeneratedType(outer));

    /// <summary>Whether a type is, or is nested in, the class in which the compiler stores constant data, such as the contents of array
    /// initializers.</summary>
    public static bool IsConstantData(TypeReference type) =>
        (type.Name.StartsWith(ConstantDataTypeName, StringComparison.Ordinal) && !IsFileLocal(type.Name))
        || (type.DeclaringType is { } outer && IsConstantData(outer));

    /// <summary>Whether a reference is one that the compiler generates for ordinary code, and that is therefore allowed.</summary>
    public static bool IsGeneratedUse(MemberUse use)
    {
        // Allow any reference in the declaration of a generated type, such as the attribute that gives the length of an inline array.
        // use.At is the instruction with the reference, and is null for a declaration.
        if (use.At is null && use.Within is TypeDefinition type && IsGeneratedType(type)) return true;
        return DocumentationId.Of(use.Member)
            .Any(id => Members.Contains(id) || (ExemptWithoutSourceLines.Contains(id) && HasNoSourceLines(use.Within)));
    }

    private static bool HasNoSourceLines(IMemberDefinition within) =>
        within is MethodDefinition { DebugInformation.HasSequencePoints: false };
}
