using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Labs.Testing;

/// <summary>An instruction that may get calls of <see cref="SourceMarks"/>: a call, a <c>new</c>, or a read of a static field.</summary>
/// <param name="Owner">The name of its method in the source, also if the compiler has made a state machine of that.</param>
internal sealed record MarkSite(MethodBody Body, Instruction Instruction, SequencePoint Point, string Owner)
{
    /// <summary>The name of the method that it calls, in the form of <see cref="Owner"/>; empty for a field.</summary>
    public string Callee => Instruction.Operand is MethodReference method ? NameOf(method) : "";

    // A static constructor runs once in a process, so only the first trial would know its lines.
    public static IEnumerable<MarkSite> AllIn(MethodDefinition method)
    {
        if (!method.HasBody || !method.DebugInformation.HasSequencePoints || method is { IsConstructor: true, IsStatic: true })
            yield break;
        var points = method.DebugInformation.SequencePoints;
        string owner = NameOf(method.DebugInformation.StateMachineKickOffMethod ?? method);
        SequencePoint? point = null;
        int next = 0;
        foreach (var instruction in method.Body.Instructions)
        {
            for (; next < points.Count && points[next].Offset <= instruction.Offset; next++)
                point = points[next].IsHidden ? point : points[next];
            if (point is not null && instruction.OpCode.Code is Code.Call or Code.Callvirt or Code.Newobj or Code.Ldsfld)
                yield return new MarkSite(method.Body, instruction, point, owner);
        }
    }

    /// <summary>Inserts code around the instruction. Afterwards, <see cref="Instruction"/> may be the first one that was added.</summary>
    public void Surround(Instruction[] before, Instruction[] after)
    {
        Body.InsertAfter(Instruction, after);
        if (before.Length > 0)
            Body.InsertBefore(Instruction, before);
    }

    /// <summary>Returns the code of <c>SourceMarks.mark(..., file, line, method)</c>. Earlier arguments must be on the stack.</summary>
    /// <param name="method">The last argument; null for a mark that ends with the line.</param>
    public Instruction[] CallWithLine(string mark, string? method = null) =>
    [
        Instruction.Create(OpCodes.Ldstr, Point.Document.Url),
        Instruction.Create(OpCodes.Ldc_I4, Point.StartLine),
        .. method is null ? Array.Empty<Instruction>() : [Instruction.Create(OpCodes.Ldstr, method)],
        Call(mark),
    ];

    public Instruction Call(string mark) => Instruction.Create(OpCodes.Call, Body.Method.Module.ImportMethod(typeof(SourceMarks), mark));

    private static string NameOf(MethodReference method) =>
        $"{method.DeclaringType.GetElementType().FullName}.{method.Name}/{method.Parameters.Count}";
}
