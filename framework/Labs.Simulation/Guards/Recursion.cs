using System.Diagnostics;
using System.Reflection;

namespace Labs.Simulation;

/// <summary>Tells a student which methods form an endless recursion, given the stack that the recursion has filled.</summary>
/// <remarks>The methods of the cycle are those that occur most often on the stack. The text becomes part of a trial's result, so it must be
/// the same on every machine, wherever in the cycle the stack ran out and whatever the JIT compiler has inlined.</remarks>
internal static class Recursion
{
    private const int OtherMethodsShownMax = 3;

    // The most frequent method may have up to this many times as many frames as another method of the cycle, because one pass through the
    // cycle may call a method several times. Methods that only led to the recursion, or that it calls on the side, are far rarer.
    private const int FrequencyRatioMax = 8;

    /// <summary>Says what has filled the stack, such as <c>Raft.Append calls itself without end, through Raft.Send</c>.</summary>
    /// <param name="frames">The submission's frames, innermost first.</param>
    public static string Describe(StackFrame[] frames)
    {
        string[] names = MethodsOfCycle(frames);
        if (names is not [var first, .. var others])
            return "a method calls itself without end";
        string through = others.Length == 0 ? "" : $", through {string.Join(", ", others.Take(OtherMethodsShownMax))}";
        return $"{first} calls itself without end{through}{(others.Length > OtherMethodsShownMax ? " and more" : "")}";
    }

    // Lists the methods in the order of their first call. The innermost frames differ between machines, but that order doesn't.
    private static string[] MethodsOfCycle(StackFrame[] frames)
    {
        var methods = frames.Reverse().Where(AlwaysHasFrame).GroupBy(StudentFrames.Describe).ToList();
        int highestCount = methods.Select(method => method.Count()).DefaultIfEmpty().Max();
        return [.. methods.Where(method => method.Count() * FrequencyRatioMax >= highestCount).Select(method => ReadableName(method.Key))];
    }

    // When Labs loads a submission, it marks the methods that may recurse as NoInlining. A method without that mark has a frame only until
    // the JIT compiler inlines it.
    private static bool AlwaysHasFrame(StackFrame frame) =>
        frame.GetMethod()?.MethodImplementationFlags.HasFlag(MethodImplAttributes.NoInlining) == true;

    // Replaces the compiler's names for accessors and constructors: "Raft.get_Term" becomes "Raft.Term".
    private static string ReadableName(string name) => name
        .Replace(".get_", ".", StringComparison.Ordinal)
        .Replace(".set_", ".", StringComparison.Ordinal)
        .Replace("..ctor", "'s constructor", StringComparison.Ordinal);
}
