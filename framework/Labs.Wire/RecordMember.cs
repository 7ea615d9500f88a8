using System.Linq.Expressions;
using System.Reflection;

namespace Labs.Wire;

/// <summary>Gets one property of a record, or one item of a tuple, and passes it to the serializer for its type (its
/// <see cref="Shape{T}"/>) to be written or described.</summary>
/// <remarks>A record's members have different types, but must fit in one array. So this base class hides the member's type, and a generic
/// subclass holds a typed getter. Encoding then needs neither reflection nor boxing. Decoding is done by
/// <see cref="RecordReader"/>.</remarks>
internal abstract class RecordMember<TRecord>(string name)
{
    public string Name => name;

    /// <summary>Makes a member from a property.</summary>
    /// <param name="shape">The <see cref="Shape{T}"/> of the property's type.</param>
    public static RecordMember<TRecord> Make(PropertyInfo property, object shape)
    {
        var genericDefinition = typeof(TRecord).IsValueType ? typeof(OfStruct<>) : typeof(OfClass<>);
        // A nested class inherits the outer class's type parameter, so it takes two type arguments: TRecord and TValue.
        var type = genericDefinition.MakeGenericType(typeof(TRecord), property.PropertyType);
        return (RecordMember<TRecord>)Activator.CreateInstance(type, property, shape)!;
    }

    /// <summary>Makes a member from an expression that gets an item of a tuple. The name is empty if the item is unnamed.</summary>
    public static RecordMember<TRecord> Make(string name, LambdaExpression get, object shape)
    {
        var type = typeof(OfTuple<>).MakeGenericType(typeof(TRecord), get.ReturnType);
        return (RecordMember<TRecord>)Activator.CreateInstance(type, name, get.Compile(), shape)!;
    }

    /// <summary>Appends the member's value, without its name, to the readable text of the record.</summary>
    public abstract void Describe(ref TRecord record, DescriptionBuilder text);

    /// <summary>Writes the member's value as MessagePack. The record is passed by reference for a struct's getter, and is not
    /// changed.</summary>
    public abstract void Write(ref ContentWriter writer, ref TRecord record);

    private sealed class OfClass<TValue>(PropertyInfo property, Shape<TValue> shape) : RecordMember<TRecord>(property.Name)
    {
        private readonly Func<TRecord, TValue> _get = property.GetMethod!.CreateDelegate<Func<TRecord, TValue>>();

        public override void Describe(ref TRecord record, DescriptionBuilder text) => shape.Describe(_get(record), text);

        public override void Write(ref ContentWriter writer, ref TRecord record) => shape.Write(ref writer, _get(record));
    }

    private sealed class OfTuple<TValue>(string name, Func<TRecord, TValue> get, Shape<TValue> shape) : RecordMember<TRecord>(name)
    {
        public override void Describe(ref TRecord record, DescriptionBuilder text) => shape.Describe(get(record), text);

        public override void Write(ref ContentWriter writer, ref TRecord record) => shape.Write(ref writer, get(record));
    }

    // A struct's getter takes "this" by reference, so it can't be bound to a Func as in OfClass.
    private sealed class OfStruct<TValue>(PropertyInfo property, Shape<TValue> shape) : RecordMember<TRecord>(property.Name)
    {
        private readonly Getter _get = property.GetMethod!.CreateDelegate<Getter>();

        private delegate TValue Getter(ref TRecord record);

        public override void Describe(ref TRecord record, DescriptionBuilder text) => shape.Describe(_get(ref record), text);

        public override void Write(ref ContentWriter writer, ref TRecord record) => shape.Write(ref writer, _get(ref record));
    }
}
