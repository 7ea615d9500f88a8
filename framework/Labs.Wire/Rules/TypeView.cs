namespace Labs.Wire;

/// <summary>A type as the rules see it. The codec describes it by reflection, and the analyzer by the compiler's symbols.</summary>
/// <remarks>Labs.Analyzers compiles the files of this folder, too, so they may use only .NET Standard 2.0.</remarks>
internal abstract class TypeView
{
    private const int NamesMax = 1024;

    /// <summary>The <c>Type</c> or the symbol.</summary>
    public abstract object Source { get; }

    public abstract TypeSort Sort { get; }

    public abstract string Namespace { get; }

    /// <summary>The name in an assembly, such as <c>List`1</c>.</summary>
    public abstract string MetadataName { get; }

    /// <summary>The type arguments, those of an outer type first. An array has one: the type of its elements.</summary>
    public abstract IReadOnlyList<TypeView> Arguments { get; }

    public abstract int Rank { get; }

    /// <summary>Whether the compiler made the type from a <c>record</c> or a <c>record struct</c>.</summary>
    public abstract bool IsRecord { get; }

    public abstract bool IsAbstract { get; }

    /// <summary>Whether a record declares its <c>Equals</c> in the source, in place of the compiler's.</summary>
    public abstract bool HasOwnEquals { get; }

    public abstract TypeView? Base { get; }

    /// <summary>The type inside which this one is declared; null if there is none.</summary>
    public abstract TypeView? Outer { get; }

    /// <summary>All interfaces, including inherited ones.</summary>
    public abstract IEnumerable<TypeView> Interfaces { get; }

    /// <summary>The classes of the same assembly that derive directly from this one, with any type arguments.</summary>
    public abstract IEnumerable<TypeView> Derived { get; }

    /// <summary>The public constructors.</summary>
    public abstract IEnumerable<ConstructorView> Constructors { get; }

    /// <summary>The instance properties that the type itself declares, in this order, without indexers.</summary>
    public abstract IEnumerable<PropertyView> Properties { get; }

    /// <summary>The instance fields that the type itself declares, including those that the compiler adds.</summary>
    public abstract IEnumerable<FieldView> Fields { get; }

    /// <summary>The namespace and the name in an assembly, such as <c>System.Nullable`1</c>.</summary>
    public string Id => $"{Namespace}.{MetadataName}";

    public bool IsFromBaseLibrary => Namespace == "System" || Namespace.StartsWith("System.", StringComparison.Ordinal);

    public bool IsAnonymous => MetadataName.StartsWith("<>f__AnonymousType", StringComparison.Ordinal);

    public bool IsTuple => Id.StartsWith("System.ValueTuple`", StringComparison.Ordinal);

    /// <summary>Whether no source could spell it out. A generic record can contain itself with arguments that keep doubling.</summary>
    public bool IsHuge => CountNames(0) > NamesMax;

    public IEnumerable<TypeView> Hierarchy
    {
        get
        {
            for (var type = this; type is not null; type = type.Base)
                yield return type;
        }
    }

    /// <summary>Finds the type itself, a base type or an interface by its <see cref="Id"/>.</summary>
    public TypeView? As(string id) => Hierarchy.Concat(Interfaces).FirstOrDefault(type => type.Id == id);

    /// <summary>Whether two types differ at most in their <see cref="Arguments"/>.</summary>
    public abstract bool HasSameDefinition(TypeView other);

    /// <summary>Gives a generic type its <see cref="Arguments"/>, which must meet its constraints.</summary>
    public abstract TypeView With(IReadOnlyList<TypeView> arguments);

    public abstract ConstraintView Constraints();

    public abstract override bool Equals(object? obj);

    public abstract override int GetHashCode();

    /// <summary>Returns the name as in C# source code.</summary>
    public override string ToString() => SourceName.Of(this);

    private int CountNames(int before) =>
        before > NamesMax ? before : Arguments.Aggregate(before + 1, (count, argument) => argument.CountNames(count));
}

/// <summary>The sorts of types that C# has.</summary>
internal enum TypeSort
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
    /// <summary>The object of reflection, or the symbol.</summary>
    public object Source => source;

    public string Name => name;
}

/// <summary>An instance field. If it holds the value of a property, it has that property's name.</summary>
/// <param name="access">The keyword: public, internal, protected or private.</param>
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
internal sealed class PropertyView(object source, string name, TypeView type, TypeView owner, TypeView origin) : MemberView(source, name)
{
    public TypeView Type => type;

    public TypeView Owner => owner;

    /// <summary>The type that declares the first property that it overrides; its owner if it overrides none.</summary>
    public TypeView Origin => origin;

    /// <summary>Whether it has a public getter.</summary>
    public bool IsReadable { get; set; }

    /// <summary>Whether it has a public <c>set</c> or <c>init</c>.</summary>
    public bool IsWritable { get; set; }

    /// <summary>Whether it has any <c>set</c> or <c>init</c>.</summary>
    public bool HasSetter { get; set; }
}

/// <summary>A public constructor.</summary>
internal sealed class ConstructorView(object source, IReadOnlyList<ParameterView> parameters) : MemberView(source, ".ctor")
{
    public IReadOnlyList<ParameterView> Parameters => parameters;
}

/// <summary>A parameter of a constructor.</summary>
internal sealed class ParameterView(object source, string name, TypeView type, bool isReference) : MemberView(source, name)
{
    public TypeView Type => type;

    /// <summary>Whether it is declared with <c>in</c>, <c>ref</c> or <c>out</c>.</summary>
    public bool IsReference => isReference;

    /// <summary>Whether it has the name of a property, apart from upper and lower case.</summary>
    public bool Matches(PropertyView property) => string.Equals(Name, property.Name, StringComparison.OrdinalIgnoreCase);
}
