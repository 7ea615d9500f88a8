using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Labs.Testing;

/// <summary>Generates IL that captures the arguments of a call, so that a report can print the call, as in <c>GetAsync("a")</c>.</summary>
/// <remarks>Arguments are captured only if all of them are <i>plain</i>: strings, ints, longs or Booleans.</remarks>
internal static class PlainArguments
{
    /// <summary>Returns IL to insert just before the call. It leaves the arguments on the stack, and pushes one more value: an
    /// <c>object[]</c> with their copies, or null if any argument is not plain.</summary>
    public static List<Instruction> BuildCaptureCode(MethodBody body, MethodReference callee)
    {
        if (!callee.Parameters.All(IsPlain))
            return [Instruction.Create(OpCodes.Ldnull)];
        var copies = callee.Parameters.Select(parameter => body.AddVariable(parameter.ParameterType)).ToList();
        return
        [
            // IL can duplicate only the top of the stack, so pop the arguments into locals, last one first, and push them again.
            .. copies.Select(copy => Instruction.Create(OpCodes.Stloc, copy)).Reverse(),
            .. copies.Select(copy => Instruction.Create(OpCodes.Ldloc, copy)),
            Instruction.Create(OpCodes.Ldc_I4, copies.Count),
            Instruction.Create(OpCodes.Newarr, body.Method.Module.TypeSystem.Object),
            .. copies.SelectMany(Store),
        ];
    }

    private static bool IsPlain(ParameterDefinition parameter) =>
        parameter.ParameterType.MetadataType is MetadataType.String or MetadataType.Int32 or MetadataType.Int64 or MetadataType.Boolean;

    // array[index] = copy, where the array is on top of the stack and stays there.
    private static Instruction[] Store(VariableDefinition copy, int index) =>
    [
        Instruction.Create(OpCodes.Dup),
        Instruction.Create(OpCodes.Ldc_I4, index),
        Instruction.Create(OpCodes.Ldloc, copy),
        Instruction.Create(OpCodes.Box, copy.VariableType),
        Instruction.Create(OpCodes.Stelem_Ref),
    ];
}
