using System.Linq.Expressions;
using System.Reflection;
using MessagePack;

namespace Labs.Wire;

/// <summary>Reads the members of a record or a tuple, and creates it. The caller has already consumed the array header.</summary>
internal delegate T RecordReader<out T>(ref MessagePackReader reader);

/// <summary>Compiles a decoder for each type of record from an expression tree, so that decoding needs neither reflection nor
/// boxing.</summary>
/// <remarks>The bytes hold the members in a fixed order, which need not be the order of the constructor's parameters. So the decoder reads
/// all members into variables first. It then passes those that match a parameter to the constructor, and sets the others. For
/// <c>record Put(string Key) { public int Version { get; init; } }</c>, it amounts to:
/// <code>
/// var key = keyShape.Read(ref reader);
/// var version = versionShape.Read(ref reader);
/// return new Put(key) { Version = version };
/// </code>
/// </remarks>
internal static class RecordReader
{
    /// <summary>Compiles the code for one type of record.</summary>
    /// <param name="rules">The record's constructor, and its members in their order in the bytes. The rules have already verified that each
    /// parameter has a member, and that every other member has a public setter.</param>
    /// <param name="shapes">The serializer (<see cref="Shape{T}"/>) of each member, in the same order.</param>
    public static RecordReader<T> Make<T>(RecordRules rules, IReadOnlyList<object> shapes)
    {
        // The rules also run in a compiler analyzer, so they wrap members and constructors. Source is the reflection object inside.
        var members = rules.Members.Select(member => (PropertyInfo)member.Source).ToList();
        var reader = Expression.Parameter(typeof(MessagePackReader).MakeByRefType(), "reader");
        var values = members.Select(member => Expression.Variable(member.PropertyType, member.Name)).ToList();
        var record = Expression.Variable(typeof(T), "record");
        var parameters = rules.Constructor?.Parameters ?? [];
        var body = new List<Expression>();
        for (int i = 0; i < values.Count; i++)
            body.Add(Expression.Assign(values[i], Read(shapes[i], members[i].PropertyType, reader)));
        body.Add(Expression.Assign(record, CallConstructor(typeof(T), rules, values)));
        for (int i = 0; i < values.Count; i++)
        {
            // A parameter matches the member of the same name, ignoring case.
            if (!parameters.Any(parameter => parameter.Matches(rules.Members[i])))
                body.Add(Expression.Assign(Expression.Property(record, members[i]), values[i]));
        }

        body.Add(record);
        return Expression.Lambda<RecordReader<T>>(Expression.Block([record, .. values], body), reader).Compile();
    }

    /// <summary>Builds the expression <c>shape.Read(ref reader)</c>, where the shape is the serializer of the given type.</summary>
    public static MethodCallExpression Read(object shape, Type type, ParameterExpression reader)
    {
        var shapeType = typeof(Shape<>).MakeGenericType(type);
        return Expression.Call(
            Expression.Constant(shape, shapeType),
            shapeType.GetMethod(nameof(Shape<>.Read), BindingFlags.Instance | BindingFlags.NonPublic)!,
            reader);
    }

    // "values" has a variable for each of the rules' members. If the rules name no constructor, the record is created without arguments.
    private static NewExpression CallConstructor(Type record, RecordRules rules, List<ParameterExpression> values) =>
        rules.Constructor is { } constructor
            ? Expression.New(
                (ConstructorInfo)constructor.Source,
                constructor.Parameters.Select(parameter => values.Where((_, i) => parameter.Matches(rules.Members[i])).First()))
            : Expression.New(record);
}
