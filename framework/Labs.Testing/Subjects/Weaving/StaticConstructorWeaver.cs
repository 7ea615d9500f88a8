using Labs.Simulation;
using Mono.Cecil;
using Mono.Cecil.Cil;
using Mono.Cecil.Rocks;

namespace Labs.Testing;

/// <summary>Instruments a submission's static constructors with calls to <see cref="StaticConstructorGuard"/>, so that they can't carry
/// data from one trial to the next.</summary>
/// <remarks>
/// <para>A static constructor runs once per process, but a process runs many trials. That opens two leaks:</para>
/// <list type="bullet">
/// <item>If two types read each other's static fields during initialization, the values depend on which type was used first. So the guard's
/// <c>Read&lt;T&gt;</c> throws if the static constructor of <c>T</c> has triggered that of another type, which now reads from
/// <c>T</c>.</item>
/// <item>If a static constructor throws, the runtime rethrows the same exception object in every later trial. So the guard's <c>Replace</c>
/// substitutes an exception that keeps only the text.</item>
/// </list>
/// </remarks>
internal sealed class StaticConstructorWeaver(ModuleDefinition module)
{
    private readonly MethodReference _begin = module.ImportMethod(typeof(StaticConstructorGuard), nameof(StaticConstructorGuard.Begin));
    private readonly MethodReference _end = module.ImportMethod(typeof(StaticConstructorGuard), nameof(StaticConstructorGuard.End));
    private readonly MethodReference _read = module.ImportMethod(typeof(StaticConstructorGuard), nameof(StaticConstructorGuard.Read));
    private readonly MethodReference _replace = module.ImportMethod(typeof(StaticConstructorGuard), nameof(StaticConstructorGuard.Replace));
    private readonly TypeReference _exception = module.ImportReference(typeof(Exception));

    /// <summary>Precedes each read of the submission's static readonly fields with a check that detects cyclic initialization.</summary>
    /// <remarks>Students may not declare mutable static fields. The fields of .NET and of compiler-generated types need no check, because
    /// they are always initialized in time. In Cecil, only a type of this module is a <see cref="TypeDefinition"/>.</remarks>
    public void CheckReads(MethodBody body)
    {
        foreach (var instruction in body.Instructions.ToArray())
        {
            if (instruction is { OpCode.Code: Code.Ldsfld or Code.Ldsflda, Operand: FieldReference field }
                && field.DeclaringType.GetElementType() is TypeDefinition owner && !IsGenerated(owner)
                && field.Resolve() is { IsInitOnly: true })
            {
                var read = new GenericInstanceMethod(_read) { GenericArguments = { field.DeclaringType } };
                body.CallBefore(instruction, read);
            }
        }
    }

    /// <summary>Wraps the body of a static constructor, so that the guard knows when it runs, and can replace its exception with a new one
    /// that holds none of the student's objects.</summary>
    /// <remarks>In C#: <c>Begin&lt;T&gt;(); try { body } catch (Exception e) { throw Replace(e); } End();</c> <c>Begin</c> pushes the type
    /// on the guard's stack of running constructors. Both <c>End</c> and <c>Replace</c> pop it.</remarks>
    public void Guard(MethodBody body)
    {
        var processor = body.GetILProcessor();
        var end = Instruction.Create(OpCodes.Call, _end);
        // IL doesn't allow ret inside a try block, so each return becomes a leave to the common end.
        foreach (var instruction in body.Instructions.Where(instruction => instruction.OpCode == OpCodes.Ret))
            (instruction.OpCode, instruction.Operand) = (OpCodes.Leave, end);
        var handlerStart = Instruction.Create(OpCodes.Call, _replace);
        processor.Append(handlerStart);
        processor.Append(Instruction.Create(OpCodes.Throw));
        processor.Append(end);
        processor.Append(Instruction.Create(OpCodes.Ret));
        body.ExceptionHandlers.Add(new ExceptionHandler(ExceptionHandlerType.Catch)
        {
            CatchType = _exception,
            TryStart = body.Instructions[0],
            TryEnd = handlerStart,
            HandlerStart = handlerStart,
            HandlerEnd = end,
        });
        // Insert Begin only now, so that it lies before the try block. For a generic class, its argument must be C<T>, not the open C<>.
        var type = body.Method.DeclaringType;
        TypeReference self = type.HasGenericParameters ? type.MakeGenericInstanceType([.. type.GenericParameters]) : type;
        var begin = new GenericInstanceMethod(_begin) { GenericArguments = { self } };
        body.Instructions.Insert(0, Instruction.Create(OpCodes.Call, begin));
    }

    /// <summary>Whether the compiler generated a type to hold constant data or lambdas (<c>&lt;&gt;c...</c>).</summary>
    /// <remarks>A leading angle bracket is not enough to tell, because the name of a student's <c>file</c> type starts with one
    /// too.</remarks>
    private static bool IsGenerated(TypeDefinition type) => type.Name is "<PrivateImplementationDetails>" or ['<', '>', 'c', ..];
}
