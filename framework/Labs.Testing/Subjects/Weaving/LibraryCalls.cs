using Mono.Cecil;

namespace Labs.Testing;

/// <summary>Judges by its signature what a method of .NET does to the collections that it gets.</summary>
/// <remarks>.NET's own code reports no writes, so the submission's call must stand for them. A method counts as a writer unless it is known
/// to read only. An unknown method thus adds its line to the candidates for a change, and never leaves the change to another
/// line.</remarks>
internal static class LibraryCalls
{
    /// <summary>In place of a parameter's index: the object on which an instance method is called.</summary>
    public const int Receiver = -1;

    // A method whose name starts with one of these changes none of the collections that it gets.
    private static readonly string[] ReaderPrefixes =
    [
        "get_", "Get", "TryGet", "Peek", "TryPeek", "Contains", "Index", "LastIndex", "Find", "Exists", "TrueForAll", "BinarySearch", "Is",
        "Overlaps", "SetEquals", "SequenceEqual", "Equals", "ForEach", "ConvertAll", "To", "Clone", "Slice", "As", "Join", "Concat",
        "Format", "Create", "EnsureCapacity", "TrimExcess", "op_", ".ctor",
    ];

    // These read the first collection that they get, and write the second.
    private static readonly string[] Copiers = ["Copy", "CopyTo", "TryCopyTo", "BlockCopy", "ConstrainedCopy"];

    // Objects through which code can change another collection at any later time.
    private static readonly string[] ViewTypes = ["Memory`1", "ArraySegment`1", "MemoryStream", "Collection`1", "AlternateLookup`1"];

    // A generic type with one of these in its name can't change a collection.
    private static readonly string[] ReadOnlyWords = ["Enumera", "ReadOnly", "Comparer"];

    private static readonly string[] OtherCollections =
        ["System.Array", "System.Collections.IList", "System.Collections.IDictionary", "System.Text.StringBuilder"];

    /// <summary>Whether a method belongs to .NET. The compiler's helpers, with which it fills new collections, don't count.</summary>
    public static bool IsOfLibrary(MethodReference called) =>
        called.DeclaringType.Scope is AssemblyNameReference scope && scope.Name.StartsWith("System", StringComparison.Ordinal)
        && !called.DeclaringType.Namespace.StartsWith("System.Runtime.", StringComparison.Ordinal);

    public static bool IsSpan(TypeReference type) => type is { Namespace: "System", Name: "Span`1" };

    /// <summary>Lists the operands whose declared types let a method change their items.</summary>
    public static int[] CollectionsOf(MethodReference called) => [.. OperandsOf(called).Where(at => IsMutable(TypeOf(called, at)))];

    /// <summary>Whether a method may change the collection or the span that it gets as an operand.</summary>
    public static bool Writes(MethodReference called, int operand)
    {
        if (Copiers.Contains(called.Name))
        {
            // The source is the receiver, or else the first parameter.
            return operand != OperandsOf(called).First();
        }

        // A list's Reverse writes, but this one only enumerates.
        if (called is { Name: "Reverse", DeclaringType.Name: "SortedSet`1" })
            return false;
        // Encoding.GetBytes and the like fill a buffer, and return the length.
        if (called.DeclaringType.Name == "Encoding" && called.Name is "GetBytes" or "GetChars")
            return called.ReturnType.MetadataType == MetadataType.Int32;
        return !ReaderPrefixes.Any(prefix => called.Name.StartsWith(prefix, StringComparison.Ordinal));
    }

    /// <summary>Whether a method returns or constructs a span or a <c>ref</c>, through which the caller can change items.</summary>
    public static bool GivesAddress(MethodReference called) => IsSpan(ResultOf(called)) || called.ReturnType.IsByReference;

    /// <summary>Whether a method returns or constructs an object through which the collection can be changed at any later time.</summary>
    public static bool GivesView(MethodReference called) => ViewTypes.Contains(ResultOf(called).Name) || called.Name == "GetViewBetween";

    private static TypeReference ResultOf(MethodReference called) => called.Name == ".ctor" ? called.DeclaringType : called.ReturnType;

    // A constructor's own object is new, and so is not an operand.
    private static IEnumerable<int> OperandsOf(MethodReference called) => Enumerable.Range(Receiver, called.Parameters.Count + 1)
        .Where(at => at != Receiver || called is { HasThis: true, Name: not ".ctor" });

    private static TypeReference TypeOf(MethodReference called, int operand) =>
        operand == Receiver ? called.DeclaringType : called.Parameters[operand].ParameterType;

    private static bool IsMutable(TypeReference type) => type.IsArray || OtherCollections.Contains(type.FullName)
        || (type is GenericInstanceType { IsValueType: false, Namespace: "System.Collections.Generic" or "System.Collections.ObjectModel" }
            && !ReadOnlyWords.Any(word => type.Name.Contains(word, StringComparison.Ordinal)));
}
