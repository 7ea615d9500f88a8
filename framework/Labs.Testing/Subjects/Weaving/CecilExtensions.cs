using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Labs.Testing;

/// <summary>Helpers for editing IL with Mono.Cecil, shared by the passes that instrument a submission.</summary>
/// <remarks>Inserted code can push the target of a short branch out of range, so call <c>SimplifyMacros</c> on a body before
/// inserting.</remarks>
internal static class CecilExtensions
{
    public static IEnumerable<MethodDefinition> MethodsWithBody(this ModuleDefinition module) =>
        module.GetTypes().SelectMany(type => type.Methods).Where(method => method.HasBody);

    /// <summary>Returns a reference through which the module can call a public method. The method must have no overloads.</summary>
    public static MethodReference ImportMethod(this ModuleDefinition module, Type type, string name) =>
        module.ImportReference(type.GetMethod(name));

    /// <summary>Returns a sequence point that gives another instruction the same source position.</summary>
    public static SequencePoint CopyTo(this SequencePoint point, Instruction instruction) => new(instruction, point.Document)
    {
        StartLine = point.StartLine,
        StartColumn = point.StartColumn,
        EndLine = point.EndLine,
        EndColumn = point.EndColumn,
    };

    public static VariableDefinition AddVariable(this MethodBody body, TypeReference type)
    {
        var variable = new VariableDefinition(type);
        body.Variables.Add(variable);
        body.InitLocals = true;
        return variable;
    }

    public static void CallBefore(this MethodBody body, Instruction instruction, MethodReference called) =>
        body.InsertBefore(instruction, [Instruction.Create(OpCodes.Call, called)]);

    public static void InsertAfter(this MethodBody body, Instruction instruction, Instruction[] added)
    {
        foreach (var next in added)
        {
            body.GetILProcessor().InsertAfter(instruction, next);
            instruction = next;
        }
    }

    /// <summary>Inserts code before an instruction, so that the code also runs when a branch jumps to that instruction.</summary>
    /// <remarks>
    /// <para>Branches, exception handlers and line information all point to <see cref="Instruction"/> objects. Instead of updating them,
    /// this method overwrites the existing object with the first added instruction. The object <c>added[0]</c> receives the original
    /// instruction, and is placed after the other added ones.</para>
    /// <para>So afterwards, <paramref name="instruction"/> usually no longer holds its original opcode. The array must not be empty, and
    /// its instructions must not be reused.</para>
    /// </remarks>
    public static void InsertBefore(this MethodBody body, Instruction instruction, Instruction[] added)
    {
        // A prefix, such as "constrained.", must stay directly before its instruction, so insert before the prefix.
        while (instruction.Previous is { OpCode.OpCodeType: OpCodeType.Prefix } prefix)
            instruction = prefix;
        var first = added[0];
        (instruction.OpCode, instruction.Operand, first.OpCode, first.Operand) =
            (first.OpCode, first.Operand, instruction.OpCode, instruction.Operand);
        body.InsertAfter(instruction, [.. added[1..], first]);
    }
}
