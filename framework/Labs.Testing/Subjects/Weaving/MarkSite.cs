using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Labs.Testing;

/// <summary>A place in a submission's IL that may be instrumented: a call, a <c>new</c>, or a read of a static field.</summary>
/// <remarks>The instrumentation consists of <i>marks</i>: calls to <see cref="SourceMarks"/> that tell the simulator which source line is
/// running.</remarks>
/// <param name="Point">The source position of the statement that contains the instruction.</param>
/// <param name="ContainingMethod">The method that contains the site, as in <c>Labs.Raft.Persist/0</c>, where 0 is the number of parameters.
/// In an async method or an iterator, this is the method that the student wrote, not the state machine's <c>MoveNext</c>.</param>
internal sealed record MarkSite(MethodBody Body, Instruction Instruction, SequencePoint Point, string ContainingMethod)
{
    /// <summary>The called method, in the same format as <see cref="ContainingMethod"/>; empty if the site reads a field.</summary>
    public string Callee => Instruction.Operand is MethodReference method ? NameOf(method) : "";

    /// <summary>Lists a method's sites in order. The method must be unmodified, because lines are matched by IL offset.</summary>
    /// <remarks>A static constructor has no sites. It runs once per process, so its marks would affect only the first trial.</remarks>
    public static IEnumerable<MarkSite> AllIn(MethodDefinition method)
    {
        if (!method.HasBody || !method.DebugInformation.HasSequencePoints || method is { IsConstructor: true, IsStatic: true })
            yield break;
        var points = method.DebugInformation.SequencePoints;
        string containingMethod = NameOf(method.DebugInformation.StateMachineKickOffMethod ?? method);
        SequencePoint? point = null;
        int next = 0;
        foreach (var instruction in method.Body.Instructions)
        {
            // Advance to the last sequence point at or before this instruction. Hidden points, which cover generated code, keep the
            // previous line.
            for (; next < points.Count && points[next].Offset <= instruction.Offset; next++)
                point = points[next].IsHidden ? point : points[next];
            if (point is not null && instruction.OpCode.Code is Code.Call or Code.Callvirt or Code.Newobj or Code.Ldsfld)
                yield return new MarkSite(method.Body, instruction, point, containingMethod);
        }
    }

    /// <summary>Inserts code before and after the site.</summary>
    /// <remarks>To keep branches valid, <c>InsertBefore</c> overwrites the site's <see cref="Instruction"/> object with the first inserted
    /// instruction. So <paramref name="after"/> must go in first. Once this method returns, <see cref="Instruction"/> and <see
    /// cref="Callee"/> may no longer describe the site.</remarks>
    public void Surround(Instruction[] before, Instruction[] after)
    {
        Body.InsertAfter(Instruction, after);
        if (before.Length > 0)
            Body.InsertBefore(Instruction, before);
    }

    /// <summary>Returns the IL for <c>SourceMarks.mark(..., file, line, method)</c>. Any earlier arguments must already be on the
    /// stack.</summary>
    /// <param name="mark">The name of a method of <see cref="SourceMarks"/>, which must have no overloads.</param>
    /// <param name="method">A method's name, to pass as the last argument; null for a mark whose parameters end with the line.</param>
    public Instruction[] MarkCallWithLine(string mark, string? method = null) =>
    [
        Instruction.Create(OpCodes.Ldstr, Point.Document.Url),
        Instruction.Create(OpCodes.Ldc_I4, Point.StartLine),
        .. method is null ? Array.Empty<Instruction>() : [Instruction.Create(OpCodes.Ldstr, method)],
        MarkCall(mark),
    ];

    public Instruction MarkCall(string mark) =>
        Instruction.Create(OpCodes.Call, Body.Method.Module.ImportMethod(typeof(SourceMarks), mark));

    private static string NameOf(MethodReference method) =>
        $"{method.DeclaringType.GetElementType().FullName}.{method.Name}/{method.Parameters.Count}";
}
