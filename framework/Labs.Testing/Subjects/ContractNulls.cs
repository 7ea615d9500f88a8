using System.Collections;
using System.Reflection;

namespace Labs.Testing;

/// <summary>Finds a null in a submission's answer where the contract's types allow none.</summary>
/// <param name="contract">The assembly of the contract. Only its types are searched, besides collections.</param>
internal sealed class ContractNulls(Assembly contract)
{
    private readonly NullabilityInfoContext _annotations = new();
    private readonly HashSet<object> _visited = new(ReferenceEqualityComparer.Instance);

    /// <summary>Describes the first forbidden null in what a method has returned; null if there is none.</summary>
    public static string? In(MethodInfo method, object? returned)
    {
        var nulls = new ContractNulls(method.Module.Assembly);
        return method.ReturnType == typeof(void) ? null : nulls.Find(returned, nulls._annotations.Create(method.ReturnParameter), "null");
    }

    public static object? ResultOf(Task task) => task.GetType().GetProperty(nameof(Task<>.Result))?.GetValue(task);

    private string? Find(object? value, NullabilityInfo declared, string description)
    {
        if (value is null)
            return declared.ReadState == NullabilityState.NotNull ? description : null;
        bool isNew = _visited.Add(value);
        if (!isNew)
            return null;

        var inner = declared.ElementType ?? declared.GenericTypeArguments.LastOrDefault();
        IEnumerable<string?> found = (value, inner) switch
        {
            (Task { IsCompletedSuccessfully: true } task, not null) => [Find(ResultOf(task), inner, description)],
            (IDictionary map, not null) => InItems(map.Values, inner),
            (ICollection items, not null) => InItems(items, inner),
            _ => InProperties(value),
        };
        return found.FirstOrDefault(text => text is not null);
    }

    private IEnumerable<string?> InItems(ICollection items, NullabilityInfo declared) =>
        items.Cast<object?>().Select(item => Find(item, declared, "a collection with a null in it"));

    // A property without a setter may calculate its value, and throw because of the very null that is looked for.
    private IEnumerable<string?> InProperties(object value) =>
        from property in value.GetType().GetProperties(BindingFlags.Public | BindingFlags.Instance)
        where property.Module.Assembly == contract && property is { CanRead: true, CanWrite: true } && property.GetIndexParameters() is []
        select Find(property.GetValue(value), _annotations.Create(property), $"a value whose {property.Name} is null");
}
