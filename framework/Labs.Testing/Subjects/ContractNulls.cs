using System.Collections;
using System.Reflection;

namespace Labs.Testing;

/// <summary>Finds a null in a value that a submission has returned, at a place that the lab's interface declares as not nullable.</summary>
/// <remarks>C# doesn't enforce nullable annotations at run time, so such a null makes the test code throw, which looks like a bug in the
/// tests. This class walks the value together with its annotations, through completed tasks, collections and properties.</remarks>
/// <param name="contract">The assembly with the lab's interfaces and data types. Only properties declared there are searched.</param>
internal sealed class ContractNulls(Assembly contract)
{
    private readonly NullabilityInfoContext _annotations = new();
    private readonly HashSet<object> _visited = new(ReferenceEqualityComparer.Instance);

    /// <summary>Describes the first forbidden null in a method's return value, as in <c>a value whose Leader is null</c>; returns null if
    /// there is none.</summary>
    public static string? FindForbiddenNull(MethodInfo method, object? returned)
    {
        var finder = new ContractNulls(method.Module.Assembly);
        return method.ReturnType == typeof(void)
            ? null
            : finder.Find(returned, finder._annotations.Create(method.ReturnParameter), description: "null");
    }

    /// <summary>Returns the result of a task that has succeeded; null if the task's type has no result.</summary>
    public static object? ResultOf(Task task) => task.GetType().GetProperty(nameof(Task<>.Result))?.GetValue(task);

    // "description" is the text to return if this value itself is a forbidden null.
    private string? Find(object? value, NullabilityInfo declared, string description)
    {
        if (value is null)
            return declared.ReadState == NullabilityState.NotNull ? description : null;
        bool isNew = _visited.Add(value);
        if (!isNew)
            return null;

        // The declared type of an array's elements, or else the last type argument: T in Task<T> and List<T>, V in Dictionary<K, V>.
        var contentType = declared.ElementType ?? declared.GenericTypeArguments.LastOrDefault();
        IEnumerable<string?> found = (value, contentType) switch
        {
            (Task { IsCompletedSuccessfully: true } task, not null) => [Find(ResultOf(task), contentType, description)],
            (IDictionary map, not null) => FindInItems(map.Values, contentType),
            (ICollection items, not null) => FindInItems(items, contentType),
            _ => FindInProperties(value),
        };
        return found.FirstOrDefault(text => text is not null);
    }

    private IEnumerable<string?> FindInItems(ICollection items, NullabilityInfo declared) =>
        items.Cast<object?>().Select(item => Find(item, declared, "a collection with a null in it"));

    // Skips properties without a setter: they may compute their value, and throw because of the very null that is being looked for.
    private IEnumerable<string?> FindInProperties(object value) =>
        from property in value.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance)
        where property.Module.Assembly == contract && property is { CanRead: true, CanWrite: true } && property.GetIndexParameters() is []
        select Find(property.GetValue(value), _annotations.Create(property), $"a value whose {property.Name} is null");
}
