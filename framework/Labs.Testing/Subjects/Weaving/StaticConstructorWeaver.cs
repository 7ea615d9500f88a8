using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Labs.Testing;

/// <summary>Adds the calls of <see cref="StaticConstructorGuard"/> to a submission.</summary>
internal sealed class StaticConstructorWeaver(ModuleDefinition module)
{
    private readonly MethodReference _begin = module.ImportMethod(typeof(StaticConstructorGuard), nameof(StaticConstructorGuard.Begin));
    private readonly MethodReference _end = module.ImportMethod(typeof(StaticConstructorGuard), nameof(StaticConstructorGuard.End));
    private readonly MethodReference _read = module.ImportMethod(typeof(StaticConstructorGuard), nameof(StaticConstructorGuard.Read));
    private readonly MethodReference _replace = module.ImportMethod(typeof(StaticConstructorGuard), nameof(StaticConstructorGuard.Replace));
    private readonly TypeReference _exception = module.ImportReference(typeof(Exception));

    /// <summary>Adds a check before each use of the submission's static fields.</summary>
    /// <remarks>These fields can't change, and those of the base library are always ready. So are the compiler's own ones.</remarks>
    public void CheckReads(MethodBody body)
    {
        foreach (var use in body.Instructions.ToArray())
        {
            if (use is { OpCode.Code: Code.Ldsfld or Code.Ldsflda, Operand: FieldReference field }
                && field.DeclaringType.GetElementType() is TypeDefinition owner && !IsGenerated(owner)
                && field.Resolve() is { IsInitOnly: true })
            {
                var read = new GenericInstanceMethod(_read) { GenericArguments = { field.DeclaringType } };
                body.CallBefore(use, read);
            }
        }
    }

    /// <summary>Records the beginning and the end of a static constructor, and replaces its exception.</summary>
    /// <remarks>The runtime keeps the exception for the whole process, and throws it again. The new one has no mutable state.</remarks>
    public void Guard(MethodBody body)
    {
        var processor = body.GetILProcessor();
        var end = Instruction.Create(OpCodes.Call, _end);
        foreach (var instruction in body.Instructions.Where(instruction => instruction.OpCode == OpCodes.Ret))
            (instruction.OpCode, instruction.Operand) = (OpCodes.Leave, end);
        var caught = Instruction.Create(OpCodes.Call, _replace);
        processor.Append(caught);
        processor.Append(Instruction.Create(OpCodes.Throw));
        processor.Append(end);
        processor.Append(Instruction.Create(OpCodes.Ret));
        body.ExceptionHandlers.Add(new ExceptionHandler(ExceptionHandlerType.Catch)
        {
            CatchType = _exception,
            TryStart = body.Instructions[0],
            TryEnd = caught,
            HandlerStart = caught,
            HandlerEnd = end,
        });
        var type = body.Method.DeclaringType;
        TypeReference self = type.HasGenericParameters ? type.MakeGenericInstanceType([.. type.GenericParameters]) : type;
        var begin = new GenericInstanceMethod(_begin) { GenericArguments = { self } };
        body.Instructions.Insert(0, Instruction.Create(OpCodes.Call, begin));
    }

    /// <summary>Whether the compiler generated a type for lambdas or constants.</summary>
    /// <remarks>The name of a student's type with the modifier <c>file</c> also begins with an angle bracket.</remarks>
    private static bool IsGenerated(TypeDefinition type) => type.Name is "<PrivateImplementationDetails>" or ['<', '>', 'c', ..];
}
