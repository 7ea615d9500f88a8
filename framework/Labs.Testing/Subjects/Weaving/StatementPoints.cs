using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Labs.Testing;

/// <summary>Repairs the line information of a release build, so that no code is attributed to an arm of a switch expression that didn't
/// run.</summary>
/// <remarks>
/// <para>An instruction has the line of the last <i>sequence point</i> (source position) before it. In <c>_role = vote switch { ... }</c>,
/// each arm has a point, and the assignment follows the last arm without one. So this class repeats the statement's point where the arms
/// join, as a debug build does. Marks and stack traces then both name the statement.</para>
/// <para>It adds no instruction, and must run before any pass that does, because it sorts the points by their IL offsets.</para>
/// </remarks>
internal static class StatementPoints
{
    public static void Restore(ModuleDefinition module)
    {
        foreach (var method in module.MethodsWithBody())
            Restore(method);
    }

    /// <summary>Whether the source text of a point includes that of another, as a statement includes its arms.</summary>
    public static bool Encloses(this SequencePoint outer, SequencePoint inner) => outer.Document.Url == inner.Document.Url
        && (outer.StartLine, outer.StartColumn).CompareTo((inner.StartLine, inner.StartColumn)) <= 0
        && (outer.EndLine, outer.EndColumn).CompareTo((inner.EndLine, inner.EndColumn)) >= 0;

    private static void Restore(MethodDefinition method)
    {
        var points = method.DebugInformation.GetSequencePointMapping();
        // For the target of each forward branch, the points of the code that jumps there.
        Dictionary<Instruction, List<SequencePoint>> arrivals = [];
        // The current point is on top, and below it are the points that enclose it.
        Stack<SequencePoint> open = [];
        foreach (var instruction in method.Body.Instructions)
        {
            if (points.TryGetValue(instruction, out var point) && !point.IsHidden)
            {
                while (open.TryPeek(out var outer) && !outer.Encloses(point))
                    open.Pop();
                open.Push(point);
            }
            else if (arrivals.TryGetValue(instruction, out var origins)
                && open.FirstOrDefault(outer => origins.TrueForAll(outer.Encloses)) is { } statement && statement != open.Peek())
            {
                while (open.Peek() != statement)
                    open.Pop();
                Repeat(statement, instruction, method);
            }

            if (instruction.Operand is Instruction target && open.TryPeek(out var current))
            {
                arrivals.TryAdd(target, []);
                arrivals[target].Add(current);
            }
        }
    }

    // An instruction can have only one point, so a hidden one is replaced.
    private static void Repeat(SequencePoint statement, Instruction instruction, MethodDefinition method)
    {
        var points = method.DebugInformation.SequencePoints;
        int index = points.Count(earlier => earlier.Offset < instruction.Offset);
        if (points.ElementAtOrDefault(index)?.Offset == instruction.Offset)
            points.RemoveAt(index);
        points.Insert(index, statement.CopyTo(instruction));
    }
}
