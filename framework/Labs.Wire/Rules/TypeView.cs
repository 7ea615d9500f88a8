namespace Labs.Wire;

/// <summary>A common view of a type, so that one set of rules can decide which types a message may contain, both at run time and at compile
/// time.</summary>
/// <remarks>
/// <para>The codec (the serializer for messages) implements it with reflection, in <c>ReflectedType</c>. The analyzer implements it with
/// the compiler's symbols, in <c>SymbolType</c>. Both must give the same answers, or the compiler's warnings would disagree with the codec.
/// <c>CodecAgreementTests</c> compares the verdicts of the rules, which begin at <see cref="TypeCheck"/>.</para>
/// <para>A type can have many views, so compare them with <see cref="Equals"/>.</para>
/// <para>Labs.Analyzers compiles the files of this folder too, so they may use only .NET Standard 2.0.</para>
/// </remarks>
internal abstract class TypeView
{
    // The limit for IsHuge. For example, List<(int, int)> counts as four names.
    private const int TypeNamesMax = 1024;

    /// <summary>The underlying <c>Type</c> or compiler symbol.</summary>
    public abstract object Source { get; }

    public abstract TypeCategory Category { get; }

    /// <summary>The full namespace; empty for the global namespace and for an array.</summary>
    public abstract string Namespace { get; }

    /// <summary>The name in compiled metadata, such as <c>List`1</c>, without the namespace or enclosing types.</summary>
    public abstract string MetadataName { get; }

    /// <summary>The type arguments, with those of an enclosing type first. For a generic definition, these are its type parameters. An
    /// array has one: the type of its elements.</summary>
    public abstract IReadOnlyList<TypeView> Arguments { get; }

    /// <summary>The number of dimensions. Only an array may be asked for it.</summary>
    public abstract int Rank { get; }

    /// <summary>Whether the compiler made the type from a <c>record</c> or a <c>record struct</c>.</summary>
    public abstract bool IsRecord { get; }

    public abstract bool IsAbstract { get; }

    /// <summary>Whether a record has a hand-written <c>Equals</c> in place of the compiler-generated one.</summary>
    public abstract bool HasOwnEquals { get; }

    /// <summary>The base class; null for <c>object</c> and for an interface.</summary>
    public abstract TypeView? Base { get; }

    /// <summary>The type inside which this one is declared; null if there is none.</summary>
    public abstract TypeView? Outer { get; }

    /// <summary>All interfaces, including inherited ones.</summary>
    public abstract IEnumerable<TypeView> Interfaces { get; }

    /// <summary>The classes in the same assembly that derive directly from this type.</summary>
    /// <remarks>Type arguments are ignored: <c>Result&lt;int&gt;</c> also lists a class that derives from <c>Result&lt;string&gt;</c>.
    /// Generic classes are listed as their definitions, such as <c>Ok&lt;T&gt;</c>.</remarks>
    public abstract IEnumerable<TypeView> Derived { get; }

    /// <summary>The public constructors.</summary>
    public abstract IEnumerable<ConstructorView> Constructors { get; }

    /// <summary>The instance properties that the type itself declares, in declaration order, without indexers.</summary>
    public abstract IEnumerable<PropertyView> Properties { get; }

    /// <summary>The instance fields that the type itself declares, including those that the compiler adds.</summary>
    public abstract IEnumerable<FieldView> Fields { get; }

    /// <summary>The namespace and the metadata name, such as <c>System.Nullable`1</c>, by which the rules recognize well-known
    /// types.</summary>
    public string Id => $"{Namespace}.{MetadataName}";

    public bool IsFromBaseLibrary => Namespace == "System" || Namespace.StartsWith("System.", StringComparison.Ordinal);

    public bool IsAnonymous => MetadataName.StartsWith("<>f__AnonymousType", StringComparison.Ordinal);

    /// <summary>Whether it is a value tuple. The class <c>System.Tuple</c> doesn't count.</summary>
    public bool IsTuple => Id.StartsWith("System.ValueTuple`", StringComparison.Ordinal);

    /// <summary>Whether spelling out the type, with all nested type arguments, takes far more names than real code would contain.</summary>
    /// <remarks>A generic record can contain itself with arguments that keep doubling, as in <c>Node&lt;T&gt;(Node&lt;(T, T)&gt; Next)</c>.
    /// A recursive walk must stop at such a type.</remarks>
    public bool IsHuge => CountTypeNames(0) > TypeNamesMax;

    /// <summary>The type itself, and then its base types, from the nearest to <c>object</c>.</summary>
    public IEnumerable<TypeView> Hierarchy
    {
        get
        {
            for (var type = this; type is not null; type = type.Base)
                yield return type;
        }
    }

    /// <summary>Finds the type itself, a base type or an interface by its <see cref="Id"/>; null if there is none.</summary>
    public TypeView? FindSupertype(string id) => Hierarchy.Concat(Interfaces).FirstOrDefault(type => type.Id == id);

    /// <summary>Whether two types differ at most in their <see cref="Arguments"/>.</summary>
    public abstract bool HasSameDefinition(TypeView other);

    /// <summary>Constructs a generic type from this definition and type arguments, which must meet its constraints.</summary>
    public abstract TypeView MakeGeneric(IReadOnlyList<TypeView> arguments);

    /// <summary>Returns the <c>where</c> clause of a type parameter.</summary>
    /// <remarks>Call it only on a type parameter, which is one of the <see cref="Arguments"/> of a generic definition.</remarks>
    public abstract ConstraintView Constraints();

    public abstract override bool Equals(object? obj);

    public abstract override int GetHashCode();

    /// <summary>Returns the name as in C# source code.</summary>
    public override string ToString() => SourceName.Of(this);

    // Adds this type and all of its nested arguments to the count. It stops descending at the limit, because the total can be exponential.
    private int CountTypeNames(int soFar) =>
        soFar > TypeNamesMax ? soFar : Arguments.Aggregate(soFar + 1, (count, argument) => argument.CountTypeNames(count));
}

/// <summary>The categories of types that the rules distinguish.</summary>
/// <remarks>A record is a class or a struct. Whatever fits no other category, such as a delegate or a pointer, counts as a class.</remarks>
internal enum TypeCategory
{
    Class,
    Struct,
    Interface,
    Enum,
    Array,
}

/// <summary>The <c>where</c> clause of a type parameter.</summary>
internal sealed class ConstraintView(IReadOnlyList<TypeView> types)
{
    /// <summary>The base class and the interfaces that an argument must have.</summary>
    public IReadOnlyList<TypeView> Types => types;

    public bool NeedsClass { get; set; }

    public bool NeedsStruct { get; set; }

    public bool NeedsConstructor { get; set; }
}

/// <summary>A member of a <see cref="TypeView"/>.</summary>
internal abstract class MemberView(object source, string name)
{
    /// <summary>The underlying reflection object or compiler symbol.</summary>
    public object Source => source;

    public string Name => name;
}

/// <summary>An instance field. If it holds the value of a property, it has that property's name.</summary>
/// <param name="access">The keyword: public, internal, protected or private. The two combinations with protected count as
/// protected.</param>
internal sealed class FieldView(object source, string name, string access) : MemberView(source, SourceNameOf(name))
{
    public string Access => access;

    /// <summary>Whether it is declared with <c>readonly</c>.</summary>
    public bool IsReadOnly { get; set; }

    /// <summary>Returns the name of the property or parameter for which the compiler made a field, or else the field's own.</summary>
    /// <remarks>The field of a property is <c>&lt;Name&gt;k__BackingField</c>, and that of a parameter <c>&lt;name&gt;P</c>.</remarks>
    public static string SourceNameOf(string name) =>
        name.Length > 0 && name[0] == '<' && name.LastIndexOf('>') is > 1 and var end ? name.Remove(end).Remove(0, 1) : name;
}

/// <summary>An instance property.</summary>
internal sealed class PropertyView(object source, string name, TypeView type, TypeView declaringType, TypeView firstDeclaringType)
    : MemberView(source, name)
{
    public TypeView Type => type;

    /// <summary>The type that declares the property.</summary>
    public TypeView DeclaringType => declaringType;

    /// <summary>For an override, the base type that first declared the property; otherwise <see cref="DeclaringType"/>.</summary>
    public TypeView FirstDeclaringType => firstDeclaringType;

    /// <summary>Whether it has a public getter.</summary>
    public bool HasPublicGetter { get; set; }

    /// <summary>Whether it has a public <c>set</c> or <c>init</c>.</summary>
    public bool HasPublicSetter { get; set; }

    /// <summary>Whether it has any <c>set</c> or <c>init</c>.</summary>
    public bool HasSetter { get; set; }
}

/// <summary>A public constructor.</summary>
internal sealed class ConstructorView(object source, IReadOnlyList<ParameterView> parameters) : MemberView(source, ".ctor")
{
    public IReadOnlyList<ParameterView> Parameters => parameters;
}

/// <summary>A parameter of a constructor.</summary>
internal sealed class ParameterView(object source, string name, TypeView type, bool isByRef) : MemberView(source, name)
{
    public TypeView Type => type;

    /// <summary>Whether it is declared with <c>in</c>, <c>ref</c> or <c>out</c>.</summary>
    public bool IsByRef => isByRef;

    /// <summary>Whether it has the name of a property, apart from upper and lower case.</summary>
    public bool Matches(PropertyView property) => string.Equals(Name, property.Name, StringComparison.OrdinalIgnoreCase);
}
