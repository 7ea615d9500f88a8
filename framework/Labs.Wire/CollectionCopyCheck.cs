using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Reflection;

namespace Labs.Wire;

/// <summary>Refuses to send a set or a dictionary if the receiver's copy would behave differently from the original.</summary>
/// <remarks>Only a collection's items are sent, not its class or its comparer. So a case-insensitive <c>HashSet</c> would arrive
/// case-sensitive, and a <c>SortedSet</c> in a member of type <c>ISet</c> would arrive as a <c>HashSet</c>. The declared type doesn't
/// reveal this, so the collection itself is checked when it is encoded.</remarks>
/// <param name="declared">The collection's declared type, which may be an interface.</param>
/// <param name="copy">The class that the receiver creates for the declared type, as the enum value that is named after it.</param>
internal sealed class CollectionCopyCheck(Type declared, WireForm copy)
{
    // Maps each accepted set or dictionary to the class that a copy needs in order to behave the same. A class in this list must:
    // - enumerate in the same order in every process, so that trials are repeatable;
    // - have a public property Comparer, KeyComparer or ValueComparer, or else BuildCheckForKnownClass throws.
    private static readonly Dictionary<Type, WireForm> Classes = new()
    {
        [typeof(HashSet<>)] = WireForm.HashSet,
        [typeof(SortedSet<>)] = WireForm.SortedSet,
        [typeof(ImmutableSortedSet<>)] = WireForm.ImmutableSortedSet,
        [typeof(ImmutableSortedSet<>.Builder)] = WireForm.SortedSet,
        [typeof(Dictionary<,>)] = WireForm.Dictionary,
        [typeof(OrderedDictionary<,>)] = WireForm.Dictionary,
        [typeof(SortedDictionary<,>)] = WireForm.SortedDictionary,
        [typeof(SortedList<,>)] = WireForm.SortedDictionary,
        [typeof(ImmutableSortedDictionary<,>)] = WireForm.ImmutableSortedDictionary,
        [typeof(ImmutableSortedDictionary<,>.Builder)] = WireForm.SortedDictionary,
    };

    // A read-only wrapper is judged by the collection inside it. Each maps to the protected property that returns that collection.
    private static readonly Dictionary<Type, string> Wrappers = new()
    {
        [typeof(ReadOnlySet<>)] = "Set",
        [typeof(ReadOnlyDictionary<,>)] = "Dictionary",
    };

    private static readonly Type[] SetAndDictionaryInterfaces =
        [typeof(ISet<>), typeof(IReadOnlySet<>), typeof(IDictionary<,>), typeof(IReadOnlyDictionary<,>)];

    private static readonly Type[] InterfacesWithAdd = [typeof(ICollection<>), typeof(ISet<>), typeof(IDictionary<,>)];

    // The check for each runtime class, cached so that the class is analyzed only once.
    private readonly ConcurrentDictionary<Type, Action<object>> _checksByClass = new();

    /// <summary>Checks a collection that is about to be sent.</summary>
    /// <exception cref="ContentException">The copy would behave differently. The message begins with "holds", because a caller puts the
    /// member's name before it.</exception>
    public void ThrowIfCopyDiffers(object collection) =>
        _checksByClass.GetOrAdd(collection.GetType(), static (type, self) => self.BuildCheck(type), this)(collection);

    // Builds a check that the comparer in the given property is equivalent to the default comparer, which the copy will use.
    private static Action<object> BuildComparerCheck(Type type, PropertyInfo property)
    {
        var key = property.PropertyType.GenericTypeArguments[0];
        bool sorts = ReflectedType.Definition(property.PropertyType) == typeof(IComparer<>);
        var comparers = (sorts ? typeof(Comparer<>) : typeof(EqualityComparer<>)).MakeGenericType(key);
        object? defaultComparer = comparers.GetProperty(nameof(Comparer<>.Default))!.GetValue(null);
        // StringComparer.Ordinal is also accepted if the default comparer is equivalent to it. For the equality of strings, it always is.
        // For sorting, it is only with invariant globalization, which a lab's processes use. "B" precedes "a" only in ordinal order.
        bool acceptsOrdinal = !sorts || (defaultComparer is IComparer<string> ofStrings && ofStrings.Compare("B", "a") < 0);
        return collection =>
        {
            object? comparer = property.GetValue(collection);
            if (comparer == defaultComparer || (acceptsOrdinal && comparer == StringComparer.Ordinal))
                return;
            throw new ContentException(
                $"holds {TypeName.WithArticle(type)} with its own comparer, which its copy would lose; create it without a comparer, or send its items in a List.");
        };
    }

    private Action<object> BuildCheck(Type actual)
    {
        // Walk up the base classes, so that a subclass is judged like the class that it extends. Definition strips the type arguments.
        for (var type = actual; type is not null; type = type.BaseType)
        {
            if (Classes.TryGetValue(ReflectedType.Definition(type), out var form))
                return BuildCheckForKnownClass(type, form);
            if (Wrappers.TryGetValue(ReflectedType.Definition(type), out string? name))
            {
                var wrapped = type.GetProperty(name, BindingFlags.Instance | BindingFlags.NonPublic)!;
                return wrapper => ThrowIfCopyDiffers(wrapped.GetValue(wrapper)!);
            }
        }

        // An unknown set or dictionary may use any comparer. Other collections, such as lists and queries, have no comparer to lose.
        if (actual.GetInterfaces().Select(ReflectedType.Definition).Intersect(SetAndDictionaryInterfaces).Any())
            throw new ContentException(
                $"holds {TypeName.WithArticle(actual)}, which may order or compare its items in its own way; use a {copy} instead.");
        return static _ => { };
    }

    private Action<object> BuildCheckForKnownClass(Type type, WireForm form)
    {
        // Refuse a mutable collection that would arrive as another class, behind an interface with Add: the copy would add items
        // differently. If nothing can be added, the class doesn't matter, because the copy lists the items in the order they were sent.
        bool isImmutable = form is WireForm.ImmutableSortedSet or WireForm.ImmutableSortedDictionary;
        if (form != copy && !isImmutable && InterfacesWithAdd.Contains(ReflectedType.Definition(declared)))
            throw new ContentException(
                $"holds {TypeName.WithArticle(type)}, but {TypeName.WithArticle(declared)} arrives as a {copy}, whose Add behaves differently; declare it as a {form}.");
        // A class may have a comparer for its keys and another for its values. Adding the delegates makes one that runs all checks.
        return type.GetProperties()
            .Where(property => property.Name is "Comparer" or "KeyComparer" or "ValueComparer")
            .Select(property => BuildComparerCheck(type, property))
            .Aggregate((first, second) => first + second);
    }
}
