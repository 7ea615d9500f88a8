using System.Text.Json;
using MessagePack;

namespace Labs.Wire;

/// <summary>Translates tuples, sequences and dictionaries between MessagePack and JSON, delegating each item to its own
/// translator.</summary>
/// <remarks>
/// <para><c>Write</c> turns MessagePack into JSON, and <c>Read</c> turns JSON into MessagePack. They are called through the base class's
/// <c>ToJson</c> and <c>FromJson</c>, which handle null if the type can be null.</para>
/// <para>The MessagePack comes from our own serializer, and is trusted. The JSON comes from a student, and can be anything. Reading a value
/// begins with its first token current, and must end with its last token current.</para>
/// </remarks>
internal static class CollectionTranslators
{
    /// <summary>Translates an array, list, queue or set, unless its items are bytes. It is an array in both formats.</summary>
    internal sealed class Sequence(Type type, Translator item) : Translator(type)
    {
        protected override void Write(ref MessagePackReader pack, JsonTarget json)
        {
            int count = pack.ReadArrayHeader();
            json.Append('[');
            for (int i = 0; i < count; i++)
            {
                // Writes a comma, except before the first item.
                json.BeginItem(i);
                item.ToJson(ref pack, json);
            }

            json.Append(']');
        }

        protected override void Read(ref JsonSource json, ref PackTarget pack)
        {
            // Expect only checks the current token, and doesn't advance.
            json.Expect(JsonTokenType.StartArray, Type);
            // MessagePack puts the count first, but JSON reveals it only at the end. So write a placeholder, which SetCount overwrites.
            int countOffset = pack.BeginArray();
            int count = 0;
            for (json.Next(); json.Token != JsonTokenType.EndArray; json.Next())
            {
                item.FromJson(ref json, ref pack);
                count++;
            }

            pack.SetCount(countOffset, count);
        }
    }

    /// <summary>Translates a tuple or a <c>KeyValuePair</c>, which is an array of a fixed length in both formats.</summary>
    internal sealed class Tuple(Type type, Translator[] items) : Translator(type)
    {
        /// <summary>Writes the items as a JSON array, without reading a MessagePack array header. A map's entry has no such
        /// header.</summary>
        public void WriteItems(ref MessagePackReader pack, JsonTarget json)
        {
            json.Append('[');
            for (int i = 0; i < items.Length; i++)
            {
                json.BeginItem(i);
                items[i].ToJson(ref pack, json);
            }

            json.Append(']');
        }

        /// <summary>Reads a JSON array of exactly these items, without writing a MessagePack array header.</summary>
        public void ReadItems(ref JsonSource json, ref PackTarget pack)
        {
            json.Expect(JsonTokenType.StartArray, Type);
            foreach (var item in items)
            {
                json.Next();
                if (json.Token == JsonTokenType.EndArray)
                    throw json.MismatchError("too few items", Type);
                item.FromJson(ref json, ref pack);
            }

            json.Next();
            if (json.Token != JsonTokenType.EndArray)
                throw json.MismatchError("too many items", Type);
        }

        protected override void Write(ref MessagePackReader pack, JsonTarget json)
        {
            pack.ReadArrayHeader();
            WriteItems(ref pack, json);
        }

        protected override void Read(ref JsonSource json, ref PackTarget pack)
        {
            pack.Writer.WriteArrayHeader(items.Length);
            ReadItems(ref json, ref pack);
        }
    }

    /// <summary>Translates a dictionary whose keys can serve as JSON property names. It becomes an object, such as
    /// <c>{"7":true}</c>.</summary>
    internal sealed class ByName(Type type, Translator key, Translator value) : Translator(type)
    {
        protected override void Write(ref MessagePackReader pack, JsonTarget json)
        {
            int count = pack.ReadMapHeader();
            json.Append('{');
            for (int i = 0; i < count; i++)
            {
                json.BeginItem(i);
                // Unlike ToJson, ToName always writes a string, so a number gets quotes.
                key.ToName(ref pack, json);
                json.Append(':');
                value.ToJson(ref pack, json);
            }

            json.Append('}');
        }

        protected override void Read(ref JsonSource json, ref PackTarget pack)
        {
            json.Expect(JsonTokenType.StartObject, Type);
            int countOffset = pack.BeginMap();
            int count = 0;
            for (json.Next(); json.Token != JsonTokenType.EndObject; json.Next())
            {
                // The current token is a property name, which the key's translator accepts in place of a value.
                key.FromJson(ref json, ref pack);
                json.Next();
                value.FromJson(ref json, ref pack);
                count++;
            }

            pack.SetCount(countOffset, count);
        }
    }

    /// <summary>Translates a dictionary with any other keys. It becomes an array of key-value pairs, such as <c>[[["x",3],true]]</c> for
    /// the key <c>("x", 3)</c>.</summary>
    internal sealed class Entries(Type type, Tuple entry) : Translator(type)
    {
        protected override void Write(ref MessagePackReader pack, JsonTarget json)
        {
            int count = pack.ReadMapHeader();
            json.Append('[');
            for (int i = 0; i < count; i++)
            {
                json.BeginItem(i);
                entry.WriteItems(ref pack, json);
            }

            json.Append(']');
        }

        protected override void Read(ref JsonSource json, ref PackTarget pack)
        {
            json.Expect(JsonTokenType.StartArray, Type);
            int countOffset = pack.BeginMap();
            int count = 0;
            for (json.Next(); json.Token != JsonTokenType.EndArray; json.Next())
            {
                entry.ReadItems(ref json, ref pack);
                count++;
            }

            pack.SetCount(countOffset, count);
        }
    }
}
