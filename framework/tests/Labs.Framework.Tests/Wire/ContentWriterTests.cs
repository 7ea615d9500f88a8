using System.Collections.Immutable;
using System.Reflection;
using System.Reflection.Emit;
using System.Runtime.CompilerServices;
using System.Runtime.Loader;
using System.Text;
using Labs.Framework;

namespace Labs.Wire.Tests;

internal sealed class ContentWriterTests
{
    [Test]
    public void Sizes_are_computed_from_content()
    {
        Assert.That(Content.SizeOf(new Has<int>(5)), Is.EqualTo(8), "a number");
        Assert.That(Content.SizeOf(new Has<bool>(true)), Is.EqualTo(8), "a bool");
        Assert.That(Content.SizeOf(new Has<DayOfWeek>(default)), Is.EqualTo(8), "an enum");
        Assert.That(Content.SizeOf(new Has<decimal>(1)), Is.EqualTo(8), "a decimal");
        Assert.That(Content.SizeOf(new Has<Guid>(default)), Is.EqualTo(16), "a Guid");
        Assert.That(Content.SizeOf(new Has<string>("aä")), Is.EqualTo(4 + 3), "a string");
        Assert.That(Content.SizeOf(new Has<byte[]>([1, 2, 3])), Is.EqualTo(4 + 3), "bytes");
        Assert.That(Content.SizeOf(new Has<ReadOnlyMemory<byte>>(new byte[3])), Is.EqualTo(4 + 3), "memory");
        Assert.That(Content.SizeOf(new Has<ImmutableArray<byte>>([1, 2, 3])), Is.EqualTo(4 + 3), "an immutable array of bytes");
        Assert.That(Content.SizeOf(new Has<List<int>>([1, 2, 3])), Is.EqualTo(4 + 24), "a list");
        Assert.That(Content.SizeOf(new Has<Dictionary<string, int>>(new() { ["a"] = 1, ["b"] = 2 })), Is.EqualTo(4 + (2 * 13)), "a dictionary");
        Assert.That(Content.SizeOf(new Has<string?>(null)), Is.EqualTo(1), "null");
        Assert.That(Content.SizeOf(new Has<int?>(null)), Is.EqualTo(1), "a number that is null");
        Assert.That(Content.SizeOf(new Has<int?>(3)), Is.EqualTo(8), "a number that may be null");
        Assert.That(Content.SizeOf(new Has<ImmutableArray<int>>(default)), Is.EqualTo(1), "a default immutable array");
        Assert.That(Content.SizeOf(new Has<Has<int>>(new(1))), Is.EqualTo(8), "a record in a record");
        Assert.That(Content.SizeOf(new Has<Has<int>?>(null)), Is.EqualTo(1), "a record that is null");
    }

    [Test]
    public void A_value_can_be_encoded_without_a_record()
    {
        Assert.That(Convert.ToHexString(MessageCodec.EncodePart(3)), Is.EqualTo("03"));
        Assert.That(
            () => MessageCodec.EncodePart("ab\uD800c"),
            Throws.TypeOf<MessageException>().With.Message.StartsWith("The value contains a string that is not valid Unicode"));
        Assert.That(Convert.ToHexString(MessageCodec.EncodePart<List<Point>>([new(1, "a")])), Is.EqualTo("919201A161"));
        Assert.That(
            () => MessageCodec.EncodePart(DateTime.UnixEpoch),
            Throws.TypeOf<MessageException>().With.Message.EqualTo("The value is a DateTime, which can't be serialized; send a TimeSpan or a long instead."));
    }

    [Test]
    public void A_computed_property_does_not_add_to_the_size() =>
        Assert.That(Content.SizeOf(new Has<Point>(new(1, "a"))), Is.EqualTo(8 + 5));

    [Test]
    public void Half_of_a_surrogate_pair_is_an_error_that_names_the_member()
    {
        var problem = Assert.Throws<MessageException>(() => MessageCodec.Encode(new Has<Has<List<string>>>(new(["fine", "ab\uD800c"]))));

        Assert.That(problem.Message, Is.EqualTo(
            "Has<List<string>>.Value contains a string that is not valid Unicode (half of a surrogate pair, U+D800, at 2); " +
            "send bytes as a byte[] instead."));
    }

    [Test]
    public void A_record_that_contains_itself_is_an_error_that_names_the_member()
    {
        var tree = new Tree(1, []);
        tree.Children.Add(tree);

        Assert.That(
            () => MessageCodec.Encode(tree),
            Throws.TypeOf<MessageException>().With.Message.EqualTo(
                "Tree.Children nests more than 200 records inside each other, so it can't be serialized; check whether it contains itself."));
    }

    [Test]
    public void A_record_that_contains_itself_in_a_dictionary_is_an_error_that_names_the_member()
    {
        var family = new Family([]);
        family.Members["self"] = family;

        Assert.That(() => MessageCodec.Encode(family), Throws.TypeOf<MessageException>().With.Message.StartsWith("Family.Members nests more than 200"));
    }

    [Test]
    public void Records_in_the_same_list_do_not_count_as_nested() =>
        Assert.That(Content.SizeOf(new Tree(0, [.. Enumerable.Repeat(new Tree(1, []), 1000)])), Is.EqualTo(12 + (1000 * 12)));

    [Test]
    public void A_record_of_a_derived_type_is_an_error_that_names_both_types()
    {
        // The rules find a derived type in the same assembly. One in another assembly is found only when it is sent.
        var module = AssemblyBuilder.DefineDynamicAssembly(new("Elsewhere"), AssemblyBuilderAccess.Run).DefineDynamicModule("Elsewhere");
        var derived = module.DefineType("Derived", TypeAttributes.Public, typeof(NotSealed));
        derived.DefineConstructor(MethodAttributes.Public, CallingConventions.Standard, []).GetILGenerator().Emit(OpCodes.Ret);
        var value = (NotSealed)RuntimeHelpers.GetUninitializedObject(derived.CreateType());
        const string Expected = "A Derived was sent where a NotSealed is declared, so its extra members would be lost; seal NotSealed.";

        Assert.That(() => MessageCodec.Encode(value), Throws.TypeOf<MessageException>().With.Message.EqualTo(Expected));
        Assert.That(
            () => MessageCodec.Encode(new Has<NotSealed[]>([value])), Throws.TypeOf<MessageException>().With.Message.EqualTo(Expected));
    }

    [Test]
    public void Types_of_the_same_name_from_two_load_contexts_are_distinct()
    {
        var context = new AssemblyLoadContext("another", isCollectible: false);
        var assembly = context.LoadFromAssemblyPath(typeof(Tree).Assembly.Location);
        context.Resolving += (_, name) => name.Name == "Labs.Wire" ? typeof(Shape).Assembly : null;
        var other = assembly.GetType(typeof(Tree).FullName!)!;
        object value = Activator.CreateInstance(other, 1, Activator.CreateInstance(typeof(List<>).MakeGenericType(other)))!;

        var bytes = MessageCodec.Encode(new Tree(1, []));
        object copy = typeof(ContentWriterTests).GetMethod(nameof(Copy), BindingFlags.Static | BindingFlags.NonPublic)!
            .MakeGenericMethod(other).Invoke(null, [value])!;

        Assert.That(other, Is.Not.EqualTo(typeof(Tree)));
        Assert.That(copy, Is.TypeOf(other));
        Assert.That(MessageCodec.Decode<Tree>(bytes), Is.TypeOf<Tree>());
    }

    private static T Copy<T>(T value)
        where T : class
    {
        Shape.Of<T>().Describe(value, new StringBuilder());
        return MessageCodec.Decode<T>(MessageCodec.Encode(value));
    }

    private sealed record Family(Dictionary<string, Family> Members);

    private sealed record Has<T>(T Value);
}
