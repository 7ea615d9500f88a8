using Labs.Analyzers;
using Mono.Cecil;
using Mono.Cecil.Cil;

namespace Labs.Grader.Submissions;

/// <summary>Finds unsafe and native code in a submission's assembly.</summary>
/// <remarks>The compiler doesn't allow unsafe code, so <c>localloc</c> can only belong to a span.</remarks>
internal sealed class UnverifiableCode(ModuleDefinition module, BanList bans, SourceMap map)
{
    private const string Interop = "N:System.Runtime.InteropServices";
    private const string Initializer = "T:System.Runtime.CompilerServices.ModuleInitializerAttribute";

    public IEnumerable<AssemblyProblem> Check()
    {
        var types = module.GetTypes().Where(type => !Synthesized.IsData(type)).ToList();
        return Attributes().Concat(types.SelectMany(Check)).Concat(types.SelectMany(type => type.Methods).SelectMany(Check));
    }

    private IEnumerable<AssemblyProblem> Attributes()
    {
        bool isUnsafe = module.CustomAttributes.Any(attribute => attribute.AttributeType.Name == "UnverifiableCodeAttribute")
            || module.Assembly.HasSecurityDeclarations;
        if (isUnsafe) yield return Forbidden(module.Types[0], null, ForbiddenConstructs.UnsafeCode);
        foreach (var attribute in module.Assembly.CustomAttributes.Select(attribute => attribute.AttributeType))
        {
            var from = map.FindAttribute(attribute);
            // The runtime recognizes the attribute by its name, wherever it is declared.
            if (attribute.Name == "IgnoresAccessChecksToAttribute")
                yield return AssemblyProblem.Forbidden(from, ForbiddenConstructs.ForeignInternals);
            if (bans.Find(attribute) is { } banned) yield return bans.Problem(from, banned, map.Compilation);
        }
    }

    private IEnumerable<AssemblyProblem> Check(TypeDefinition type)
    {
        if (type.IsExplicitLayout && type.HasFields) yield return Banned(type, Interop);
        foreach (var field in type.Fields.Where(field => IsUnsafe(field.FieldType)))
            yield return Forbidden(field, null, ForbiddenConstructs.UnsafeCode);
    }

    private IEnumerable<AssemblyProblem> Check(MethodDefinition method)
    {
        if (IsExternal(method)) yield return Forbidden(method, null, ForbiddenConstructs.ExternalCode);
        if (IsFinalizer(method)) yield return Forbidden(method, null, ForbiddenConstructs.Finalizer);
        if (HasUnsafeSignature(method)) yield return Forbidden(method, null, ForbiddenConstructs.UnsafeCode);
        if (!method.HasBody) yield break;
        if (method.DeclaringType.Name == "<Module>")
        {
            foreach (var called in method.Body.Instructions.Select(instruction => instruction.Operand).OfType<MethodDefinition>())
                yield return Banned(called, Initializer);
        }

        foreach (var instruction in method.Body.Instructions)
        {
            if (IsUnsafe(instruction)) yield return Forbidden(method, instruction, ForbiddenConstructs.UnsafeCode);
            if (!IsFinalizer(method) && instruction.Operand is MethodReference { Name: "Finalize", HasParameters: false } called
                && called.DeclaringType.FullName == "System.Object")
                yield return Forbidden(method, instruction, ForbiddenConstructs.Finalizer);
        }
    }

    // The runtime implements a delegate's methods.
    private static bool IsExternal(MethodDefinition method) =>
        method.IsPInvokeImpl || method.IsInternalCall || method.IsUnmanaged || method.IsNative || method.IsForwardRef
        || method is { HasBody: false, IsAbstract: false, IsRuntime: false }
        || (method.IsRuntime && method.DeclaringType.BaseType?.FullName != "System.MulticastDelegate");

    private static bool IsFinalizer(MethodDefinition method) =>
        method is { Name: "Finalize", IsVirtual: true, IsNewSlot: false, HasParameters: false }
        || method.Overrides.Any(overridden => overridden.FullName == "System.Void System.Object::Finalize()");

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

    private static bool IsUnsafe(Instruction instruction) =>
        instruction.OpCode.Code is Code.Calli or Code.Jmp or Code.Arglist or Code.Mkrefany or Code.Refanyval or Code.Refanytype;

    private AssemblyProblem Forbidden(IMemberDefinition within, Instruction? at, string text) =>
        AssemblyProblem.Forbidden(map.Find(within, at), text);

    private AssemblyProblem Banned(IMemberDefinition within, string id) => bans.Problem(map.Find(within, null), id, map.Compilation);
}
