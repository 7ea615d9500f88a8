using System.Collections.Concurrent;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;

namespace Labs.Simulation;

/// <summary>Reads one field of a class or struct without running any of the submission's code, and knows the field's name in the
/// source.</summary>
internal sealed class InstanceField
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConcurrentDictionary<Type, InstanceField[]> FieldsByType = new();

    private readonly FieldInfo _field;
    private Func<object, object?>? _getter;

    private InstanceField(FieldInfo field)
    {
        _field = field;
        Name = NameInSource(field.Name);
        IsReadOnly = field.IsInitOnly;
        TupleNames = field.FieldType.IsGenericType || field.FieldType.IsArray ? TupleNamesOf(field) : null;
    }

    public string Name { get; }

    public bool IsReadOnly { get; }

    public Type Type => _field.FieldType;

    /// <summary>The names that the source gives to the elements of the tuples in this field; null if there are none.</summary>
    public IList<string?>? TupleNames { get; }

    /// <summary>Lists the fields that a type declares itself, in source order. Pointers are skipped, because they can't be boxed.</summary>
    public static InstanceField[] Of(Type type) => FieldsByType.GetOrAdd(type, static type =>
    [
        .. type.GetFields(Declared)
            .Where(field => !field.FieldType.IsPointer && !field.FieldType.IsFunctionPointer)
            .OrderBy(field => field.MetadataToken)
            .Select(field => new InstanceField(field)),
    ]);

    public object? Read(object owner)
    {
        _getter ??= Compile();
        return _getter(owner);
    }

    /// <summary>Turns the name of a compiler-generated field into the name that the student wrote. Other names stay as they are.</summary>
    public static string NameInSource(string name)
    {
        // The compiler writes <Term>k__BackingField for a property, and <node>P for a parameter of a primary constructor.
        int end = name.IndexOf('>', StringComparison.Ordinal);
        return name.StartsWith('<') && end > 1 ? name[1..end] : name;
    }

    private static IList<string?>? TupleNamesOf(FieldInfo field) => field.GetCustomAttribute<TupleElementNamesAttribute>()?.TransformNames;

    // Emits the equivalent of "owner => (object)((T)owner).field". FieldInfo.GetValue would be simpler, but it may run the static
    // initializers of the field's class, which are the submission's code.
    private Func<object, object?> Compile()
    {
        var owner = _field.DeclaringType!;
        var method = new DynamicMethod(Name, typeof(object), [typeof(object)], typeof(InstanceField).Module, skipVisibility: true);
        var code = method.GetILGenerator();
        code.Emit(OpCodes.Ldarg_0);
        code.Emit(owner.IsValueType ? OpCodes.Unbox : OpCodes.Castclass, owner);
        code.Emit(OpCodes.Ldfld, _field);
        code.Emit(OpCodes.Box, _field.FieldType);
        code.Emit(OpCodes.Ret);
        return method.CreateDelegate<Func<object, object?>>();
    }
}
