using System.Linq.Expressions;
using System.Reflection;
using MessagePack;

namespace Labs.Wire;

/// <summary>Reads the members of a record and makes the record.</summary>
internal delegate T RecordReader<out T>(ref MessagePackReader reader);

/// <summary>Compiles the code that reads a record. It reads all members in order, passes some to the constructor, and sets the
/// others.</summary>
internal static class RecordReader
{
    /// <summary>Compiles the code for one type of record.</summary>
    /// <param name="rules">The constructor, and the members in the order in which they were written.</param>
    /// <param name="shapes">The <see cref="Shape{T}"/> of each member.</param>
    public static RecordReader<T> Make<T>(RecordRules rules, IReadOnlyList<object> shapes)
    {
        var members = rules.Members.Select(member => (PropertyInfo)member.Source).ToList();
        var reader = Expression.Parameter(typeof(MessagePackReader).MakeByRefType(), "reader");
        var values = members.Select(member => Expression.Variable(member.PropertyType, member.Name)).ToList();
        var record = Expression.Variable(typeof(T), "record");
        var parameters = rules.Constructor?.Parameters ?? [];
        var body = new List<Expression>();
        for (int i = 0; i < values.Count; i++)
            body.Add(Expression.Assign(values[i], Read(shapes[i], members[i].PropertyType, reader)));
        body.Add(Expression.Assign(record, New(typeof(T), rules, values)));
        for (int i = 0; i < values.Count; i++)
        {
            if (!parameters.Any(parameter => parameter.Matches(rules.Members[i])))
                body.Add(Expression.Assign(Expression.Property(record, members[i]), values[i]));
        }

        body.Add(record);
        return Expression.Lambda<RecordReader<T>>(Expression.Block([record, .. values], body), reader).Compile();
    }

    /// <summary>Returns the code that reads one value of a type.</summary>
    public static MethodCallExpression Read(object shape, Type type, ParameterExpression reader)
    {
        var shapeType = typeof(Shape<>).MakeGenericType(type);
        return Expression.Call(
            Expression.Constant(shape, shapeType),
            shapeType.GetMethod(nameof(Shape<>.Read), BindingFlags.Instance | BindingFlags.NonPublic)!,
            reader);
    }

    private static NewExpression New(Type record, RecordRules rules, List<ParameterExpression> values) =>
        rules.Constructor is { } constructor
            ? Expression.New(
                (ConstructorInfo)constructor.Source,
                constructor.Parameters.Select(parameter => values.Where((_, i) => parameter.Matches(rules.Members[i])).First()))
            : Expression.New(record);
}
