using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Labs.Testing;

/// <summary>Copies the arguments of a call for a mark, if all of them are strings, whole numbers or Booleans.</summary>
internal static class PlainArguments
{
    /// <summary>Returns code that pushes an array of the arguments that are on the stack, or null if they are not plain.</summary>
    public static List<Instruction> Load(MethodBody body, MethodReference callee)
    {
        if (!callee.Parameters.All(IsPlain))
            return [Instruction.Create(OpCodes.Ldnull)];
        var copies = callee.Parameters.Select(parameter => body.AddVariable(parameter.ParameterType)).ToList();
        return
        [
            .. copies.Select(copy => Instruction.Create(OpCodes.Stloc, copy)).Reverse(),
            .. copies.Select(copy => Instruction.Create(OpCodes.Ldloc, copy)),
            Instruction.Create(OpCodes.Ldc_I4, copies.Count),
            Instruction.Create(OpCodes.Newarr, body.Method.Module.TypeSystem.Object),
            .. copies.SelectMany(Store),
        ];
    }

    private static bool IsPlain(ParameterDefinition parameter) =>
        parameter.ParameterType.MetadataType is MetadataType.String or MetadataType.Int32 or MetadataType.Int64 or MetadataType.Boolean;

    private static Instruction[] Store(VariableDefinition copy, int place) =>
    [
        Instruction.Create(OpCodes.Dup),
        Instruction.Create(OpCodes.Ldc_I4, place),
        Instruction.Create(OpCodes.Ldloc, copy),
        Instruction.Create(OpCodes.Box, copy.VariableType),
        Instruction.Create(OpCodes.Stelem_Ref),
    ];
}
