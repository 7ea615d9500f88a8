using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Labs.Testing;

/// <summary>The operations that all weavers need.</summary>
internal static class CecilExtensions
{
    public static IEnumerable<MethodDefinition> MethodsWithBody(this ModuleDefinition module) =>
        module.GetTypes().SelectMany(type => type.Methods).Where(method => method.HasBody);

    public static MethodReference ImportMethod(this ModuleDefinition module, Type type, string name) =>
        module.ImportReference(type.GetMethod(name));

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

    /// <summary>Adds instructions before another one.</summary>
    /// <remarks>The instruction becomes the first added one, so that jumps to it, and protected blocks that begin at it, include them. A
    /// prefix must stay with its call.</remarks>
    public static void InsertBefore(this MethodBody body, Instruction instruction, Instruction[] added)
    {
        while (instruction.Previous is { OpCode.OpCodeType: OpCodeType.Prefix } prefix)
            instruction = prefix;
        var first = added[0];
        (instruction.OpCode, instruction.Operand, first.OpCode, first.Operand) =
            (first.OpCode, first.Operand, instruction.OpCode, instruction.Operand);
        body.InsertAfter(instruction, [.. added[1..], first]);
    }
}
