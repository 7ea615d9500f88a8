namespace Labs.Framework;

/// <summary>Marks a record as a request, and names the type of its reply.</summary>
/// <remarks>
/// <para>
/// For example: <c>public sealed record Ping(int Number) : IRequest&lt;Pong&gt;;</c>. Requests and replies are serialized, so two
/// nodes never share an object.
/// </para>
/// <para>
/// Members can be numbers, <c>bool</c>, <c>char</c>, <c>string</c>, enums, <see cref="TimeSpan"/>, <see cref="Guid"/>,
/// <c>byte[]</c> and <c>ReadOnlyMemory&lt;byte&gt;</c>, and any nesting of these in nullable forms, records (<c>record</c> or
/// <c>record struct</c>), tuples, <c>KeyValuePair</c> and collections. For any other type, the compiler warns (LABS007), and the first use
/// throws. Both the warning and the exception name the member.
/// </para>
/// <para>
/// The collections are arrays, <c>List</c>, <c>Queue</c>, <c>HashSet</c>, <c>SortedSet</c>, <c>Dictionary</c>, <c>SortedDictionary</c>,
/// their usual interfaces, <c>ImmutableArray</c>, <c>ImmutableList</c>, <c>ImmutableSortedSet</c> and <c>ImmutableSortedDictionary</c>.
/// A key or a set's item can be a tuple or a record, but can't contain a collection or bytes. A collection with its own comparer is
/// refused, unless that comparer is <c>StringComparer.Ordinal</c>.
/// </para>
/// <para>
/// Everything in a record must reach the receiver. So these are errors, too: fields and properties that aren't public; a property without a
/// setter, <c>init</c> or constructor parameter, unless it is computed from other members; two public constructors; a record that other
/// records derive from, unless it is abstract. A string must be valid Unicode: send binary content as <c>byte[]</c>.
/// </para>
/// <para>
/// To send one of several alternatives, such as a put or a get, derive a record for each from an abstract record in the same project. These
/// derived records are called its <i>kinds</i>. The abstract record can be the type of a member, a reply or a saved state. But each kind of
/// request needs its own handler.
/// </para>
/// <para>
/// Limits on message size count content, not encoded bytes: 8 bytes for a number, <c>bool</c>, <c>char</c>, enum or
/// <see cref="TimeSpan"/>; 16 for a <see cref="Guid"/>; 4 plus the length for bytes and for a string in UTF-8; 4 plus its elements for a
/// collection; the sum of its members for a record or a tuple; 1 for <see langword="null"/>, and for a kind without content.
/// </para>
/// </remarks>
/// <typeparam name="TReply">The type of the reply.</typeparam>
#pragma warning disable CA1040 // The interface is a marker on purpose: it carries the reply's type.
public interface IRequest<out TReply>
    where TReply : class;
#pragma warning restore CA1040
