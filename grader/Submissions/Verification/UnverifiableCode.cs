using Labs.Analyzers;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Labs.Grader.Submissions;

/// <summary>Finds constructs in a submission's assembly that get around .NET's type safety or run outside the simulator's control, such as
/// pointers, native calls and finalizers.</summary>
/// <remarks>
/// <para>Checking which APIs the assembly refers to is not enough, because most of these constructs appear only as metadata flags,
/// signatures or IL instructions.</para>
/// <para>The instruction <c>localloc</c> is deliberately accepted. The grader compiles with unsafe code turned off, so a <c>stackalloc</c>
/// can only produce a span, which is safe.</para>
/// </remarks>
internal sealed class UnverifiableCode(ModuleDefinition module, BanList bans, SourceMap map)
{
    // The ids of two entries in the list of banned APIs. Explicit layouts and module initializers are reported with the messages of these
    // entries.
    private const string InteropBanId = "N:System.Runtime.InteropServices";
    private const string ModuleInitializerBanId = "T:System.Runtime.CompilerServices.ModuleInitializerAttribute";

    public IEnumerable<AssemblyProblem> Check()
    {
        // Skip the class in which the compiler stores the bytes of array initializers. It is not the student's code.
        var types = module.GetTypes().Where(type => !Synthesized.IsConstantData(type)).ToList();
        return CheckAssemblyAttributes()
            .Concat(types.SelectMany(Check))
            .Concat(types.SelectMany(type => type.Methods).SelectMany(Check));
    }

    private IEnumerable<AssemblyProblem> CheckAssemblyAttributes()
    {
        // The compiler leaves these marks on an assembly that was compiled with unsafe code allowed. They have no place in the sources, so
        // the problem is attributed to the first type, <Module>.
        bool isUnsafe = module.CustomAttributes.Any(attribute => attribute.AttributeType.Name == "UnverifiableCodeAttribute")
            || module.Assembly.HasSecurityDeclarations;
        if (isUnsafe) yield return Forbidden(module.Types[0], at: null, ForbiddenConstructs.UnsafeCode);
        foreach (var attribute in module.Assembly.CustomAttributes.Select(attribute => attribute.AttributeType))
        {
            var from = map.FindAttribute(attribute);
            // This attribute opens the internals of another assembly. The runtime recognizes it by name, wherever it is declared, so a
            // student could declare their own.
            if (attribute.Name == "IgnoresAccessChecksToAttribute")
                yield return AssemblyProblem.Forbidden(from, ForbiddenConstructs.ForeignInternals);
            // The general search for banned APIs (MemberUses) doesn't visit the assembly's own attributes, so look them up here.
            if (bans.Find(attribute) is { } banned) yield return bans.Problem(from, banned, map.Compilation);
        }
    }

    private IEnumerable<AssemblyProblem> Check(TypeDefinition type)
    {
        // An explicit layout can overlap fields, and so reinterpret memory as another type.
        if (type.IsExplicitLayout && type.HasFields) yield return Banned(type, InteropBanId);
        foreach (var field in type.Fields.Where(field => IsUnsafe(field.FieldType)))
            yield return Forbidden(field, at: null, ForbiddenConstructs.UnsafeCode);
    }

    private IEnumerable<AssemblyProblem> Check(MethodDefinition method)
    {
        if (IsExternal(method)) yield return Forbidden(method, at: null, ForbiddenConstructs.ExternalCode);
        if (IsFinalizer(method)) yield return Forbidden(method, at: null, ForbiddenConstructs.Finalizer);
        if (HasUnsafeSignature(method)) yield return Forbidden(method, at: null, ForbiddenConstructs.UnsafeCode);
        if (!method.HasBody) yield break;
        // The static constructor of <Module> calls each method that is marked [ModuleInitializer]. Report those methods.
        if (method.DeclaringType.Name == "<Module>")
        {
            foreach (var called in method.Body.Instructions.Select(instruction => instruction.Operand).OfType<MethodDefinition>())
                yield return Banned(called, ModuleInitializerBanId);
        }

        foreach (var instruction in method.Body.Instructions)
        {
            if (IsUnsafe(instruction)) yield return Forbidden(method, instruction, ForbiddenConstructs.UnsafeCode);
            // Report calls of Object.Finalize, except in a finalizer, which was already reported above.
            if (!IsFinalizer(method) && instruction.Operand is MethodReference { Name: "Finalize", HasParameters: false } called
                && called.DeclaringType.FullName == "System.Object")
                yield return Forbidden(method, instruction, ForbiddenConstructs.Finalizer);
        }
    }

    // Whether a method is implemented by something other than IL in this assembly. The methods of a delegate are the one legitimate case:
    // the runtime implements them (IsRuntime).
    private static bool IsExternal(MethodDefinition method) =>
        method.IsPInvokeImpl || method.IsInternalCall || method.IsUnmanaged || method.IsNative || method.IsForwardRef
        || method is { HasBody: false, IsAbstract: false, IsRuntime: false }
        || (method.IsRuntime && method.DeclaringType.BaseType?.FullName != "System.MulticastDelegate");

    // A method can override Object.Finalize either by its name, or explicitly under any name.
    private static bool IsFinalizer(MethodDefinition method) =>
        method is { Name: "Finalize", IsVirtual: true, IsNewSlot: false, HasParameters: false }
        || method.Overrides.Any(overridden => overridden.FullName == "System.Void System.Object::Finalize()");

    // Also checks the local variables. VarArg stands for __arglist, and a pinned variable for a 'fixed' statement.
    private static bool HasUnsafeSignature(MethodDefinition method) =>
        method.CallingConvention == MethodCallingConvention.VarArg
        || IsUnsafe(method.ReturnType)
        || method.Parameters.Any(parameter => IsUnsafe(parameter.ParameterType))
        || (method.HasBody && method.Body.Variables.Any(variable => variable.IsPinned || IsUnsafe(variable.VariableType)));

    private static bool IsUnsafe(TypeReference type) => type switch
    {
        PointerType or FunctionPointerType => true,
        GenericInstanceType instance => instance.GenericArguments.Any(IsUnsafe),
        TypeSpecification other => IsUnsafe(other.ElementType),
        _ => type.FullName is "System.TypedReference" or "System.ArgIterator",
    };

    // Calls through function pointers, jumps into other methods, and the instructions behind __arglist, __makeref, __refvalue and
    // __reftype.
    private static bool IsUnsafe(Instruction instruction) =>
        instruction.OpCode.Code is Code.Calli or Code.Jmp or Code.Arglist or Code.Mkrefany or Code.Refanyval or Code.Refanytype;

    // Reports a construct at the source position of the instruction, or at the declaration of "within" if "at" is null.
    private AssemblyProblem Forbidden(IMemberDefinition within, Instruction? at, string text) =>
        AssemblyProblem.Forbidden(map.Find(within, at), text);

    private AssemblyProblem Banned(IMemberDefinition within, string id) => bans.Problem(map.Find(within, at: null), id, map.Compilation);
}
