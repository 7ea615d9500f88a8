using System.Diagnostics;
using System.Reflection;

namespace Labs.Simulation;

/// <summary>Names the methods of an endless recursion.</summary>
internal static class Recursion
{
    private const int OthersMax = 3;

    // A round may call one method several times. Those that have only led to the recursion, or that it calls, are far rarer.
    private const int RarestShare = 8;

    /// <summary>Says what has filled the stack, such as <c>Raft.Append calls itself without end, through Raft.Send</c>.</summary>
    /// <param name="frames">The submission's frames, innermost first.</param>
    public static string Describe(StackFrame[] frames)
    {
        string[] names = MethodsIn(frames);
        if (names is not [var first, .. var others])
            return "a method calls itself without end";
        string through = others.Length == 0 ? "" : $", through {string.Join(", ", others.Take(OthersMax))}";
        return $"{first} calls itself without end{through}{(others.Length > OthersMax ? " and more" : "")}";
    }

    // The frames at the top differ between machines, but the order in which the recursion has begun doesn't.
    private static string[] MethodsIn(StackFrame[] frames)
    {
        var methods = frames.Reverse().Where(AlwaysHasFrame).GroupBy(StudentFrames.Describe).ToList();
        int most = methods.Select(method => method.Count()).DefaultIfEmpty().Max();
        return [.. methods.Where(method => method.Count() * RarestShare >= most).Select(method => WithoutAccessor(method.Key))];
    }

    // Any other method has a frame only as long as the JIT compiler has not inlined it.
    private static bool AlwaysHasFrame(StackFrame frame) =>
        frame.GetMethod()?.MethodImplementationFlags.HasFlag(MethodImplAttributes.NoInlining) == true;

    private static string WithoutAccessor(string name) => name
        .Replace(".get_", ".", StringComparison.Ordinal)
        .Replace(".set_", ".", StringComparison.Ordinal)
        .Replace("..ctor", "'s constructor", StringComparison.Ordinal);
}
