using System.Text.Json;
using MessagePack;

namespace Labs.Wire;

/// <summary>The translators of tuples, sequences and dictionaries.</summary>
internal static class CollectionTranslators
{
    internal sealed class Sequence(Type type, Translator item) : Translator(type)
    {
        protected override void Write(ref MessagePackReader pack, JsonTarget json)
        {
            int count = pack.ReadArrayHeader();
            json.Append('[');
            for (int i = 0; i < count; i++)
            {
                json.BeginItem(i);
                item.ToJson(ref pack, json);
            }

            json.Append(']');
        }

        protected override void Read(ref JsonSource json, ref PackTarget pack)
        {
            json.Expect(JsonTokenType.StartArray, Type);
            int place = pack.BeginArray();
            int count = 0;
            for (json.Next(); json.Token != JsonTokenType.EndArray; json.Next())
            {
                item.FromJson(ref json, ref pack);
                count++;
            }

            pack.SetCount(place, count);
        }
    }

    internal sealed class Tuple(Type type, Translator[] items) : Translator(type)
    {
        /// <summary>Translates the items, without the header that they have in MessagePack.</summary>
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

        /// <inheritdoc cref="WriteItems"/>
        public void ReadItems(ref JsonSource json, ref PackTarget pack)
        {
            json.Expect(JsonTokenType.StartArray, Type);
            foreach (var item in items)
            {
                json.Next();
                if (json.Token == JsonTokenType.EndArray)
                    throw json.Found("too few items", Type);
                item.FromJson(ref json, ref pack);
            }

            json.Next();
            if (json.Token != JsonTokenType.EndArray)
                throw json.Found("too many items", Type);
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

    /// <summary>The translator of a dictionary whose keys can be the names in an object.</summary>
    internal sealed class ByName(Type type, Translator key, Translator value) : Translator(type)
    {
        protected override void Write(ref MessagePackReader pack, JsonTarget json)
        {
            int count = pack.ReadMapHeader();
            json.Append('{');
            for (int i = 0; i < count; i++)
            {
                json.BeginItem(i);
                key.ToName(ref pack, json);
                json.Append(':');
                value.ToJson(ref pack, json);
            }

            json.Append('}');
        }

        protected override void Read(ref JsonSource json, ref PackTarget pack)
        {
            json.Expect(JsonTokenType.StartObject, Type);
            int place = pack.BeginMap();
            int count = 0;
            for (json.Next(); json.Token != JsonTokenType.EndObject; json.Next())
            {
                key.FromJson(ref json, ref pack);
                json.Next();
                value.FromJson(ref json, ref pack);
                count++;
            }

            pack.SetCount(place, count);
        }
    }

    /// <summary>The translator of any other dictionary.</summary>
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
            int place = pack.BeginMap();
            int count = 0;
            for (json.Next(); json.Token != JsonTokenType.EndArray; json.Next())
            {
                entry.ReadItems(ref json, ref pack);
                count++;
            }

            pack.SetCount(place, count);
        }
    }
}
