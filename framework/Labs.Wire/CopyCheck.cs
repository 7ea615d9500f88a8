using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Reflection;

namespace Labs.Wire;

/// <summary>Refuses a set or a dictionary whose copy would behave differently. Its class and its comparer are not sent.</summary>
internal sealed class CopyCheck(Type declared, WireForm copy)
{
    // The classes whose order is the same in each process, each with the class of a copy that behaves like it.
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

    // Each with the protected property that returns the wrapped collection.
    private static readonly Dictionary<Type, string> Wrappers = new()
    {
        [typeof(ReadOnlySet<>)] = "Set",
        [typeof(ReadOnlyDictionary<,>)] = "Dictionary",
    };

    private static readonly Type[] WithKeys =
        [typeof(ISet<>), typeof(IReadOnlySet<>), typeof(IDictionary<,>), typeof(IReadOnlyDictionary<,>)];

    private static readonly Type[] WithAdd = [typeof(ICollection<>), typeof(ISet<>), typeof(IDictionary<,>)];

    private readonly ConcurrentDictionary<Type, Action<object>> _byClass = new();

    /// <summary>Checks a collection.</summary>
    /// <exception cref="ContentException">Its copy would behave differently.</exception>
    public void Apply(object collection) =>
        _byClass.GetOrAdd(collection.GetType(), static (type, self) => self.CheckOf(type), this)(collection);

    private static Action<object> ComparerCheck(Type type, PropertyInfo property)
    {
        var key = property.PropertyType.GenericTypeArguments[0];
        bool sorts = ReflectedType.Definition(property.PropertyType) == typeof(IComparer<>);
        var comparers = (sorts ? typeof(Comparer<>) : typeof(EqualityComparer<>)).MakeGenericType(key);
        object? standard = comparers.GetProperty(nameof(Comparer<>.Default))!.GetValue(null);
        // The processes of a lab have no cultures, so they sort strings ordinally.
        bool isStandardOrdinal = !sorts || (standard is IComparer<string> ofStrings && ofStrings.Compare("B", "a") < 0);
        return collection =>
        {
            object? comparer = property.GetValue(collection);
            if (comparer == standard || (isStandardOrdinal && comparer == StringComparer.Ordinal))
                return;
            throw new ContentException(
                $"holds {TypeName.WithArticle(type)} with its own comparer, which its copy would lose; create it without a comparer, or send its items in a List.");
        };
    }

    private Action<object> CheckOf(Type actual)
    {
        for (var type = actual; type is not null; type = type.BaseType)
        {
            if (Classes.TryGetValue(ReflectedType.Definition(type), out var form))
                return CheckOfKnown(type, form);
            if (Wrappers.TryGetValue(ReflectedType.Definition(type), out string? name))
            {
                var wrapped = type.GetProperty(name, BindingFlags.Instance | BindingFlags.NonPublic)!;
                return wrapper => Apply(wrapped.GetValue(wrapper)!);
            }
        }

        if (actual.GetInterfaces().Select(ReflectedType.Definition).Intersect(WithKeys).Any())
            throw new ContentException(
                $"holds {TypeName.WithArticle(actual)}, which may order or compare its items in its own way; use a {copy} instead.");
        return static _ => { };
    }

    private Action<object> CheckOfKnown(Type type, WireForm form)
    {
        bool isImmutable = form is WireForm.ImmutableSortedSet or WireForm.ImmutableSortedDictionary;
        if (form != copy && !isImmutable && WithAdd.Contains(ReflectedType.Definition(declared)))
            throw new ContentException(
                $"holds {TypeName.WithArticle(type)}, but {TypeName.WithArticle(declared)} arrives as a {copy}, whose Add behaves differently; declare it as a {form}.");
        return type.GetProperties()
            .Where(property => property.Name is "Comparer" or "KeyComparer" or "ValueComparer")
            .Select(property => ComparerCheck(type, property))
            .Aggregate((first, second) => first + second);
    }
}
