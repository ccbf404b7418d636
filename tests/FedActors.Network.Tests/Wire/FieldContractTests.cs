using System.Text;
using System.Text.Json.Nodes;
using FedActors.Core.Identity;
using FedActors.Network.Wire;

namespace FedActors.Network.Tests.Wire;

/// <summary>
/// Tests each message with a field that is missing, duplicated, null, of the wrong type or out of range. Golden/fields.txt has
/// a line per field with one sign per change (+ accepted, - malformed) and a digest of the accepted messages.
/// FEDACTORS_WRITE_GOLDEN=FOLDER regenerates it.
/// </summary>
public sealed class FieldContractTests
{
    private static readonly string[] Values =
    [
        "null", "true", "-1", "0", "1", "1.5", "1e999", "1E2", "401", "9007199254740991", "9007199254740992", "\"\"", "\"x\"", "\"7\"", "\"AAAA\"", "\"\\u0041AAA\"",
        $"\"{new string('a', 64)}\"", $"\"{new string('A', 64)}\"", $"\"{new string('0', 32)}\"", $"\"{new string('x', 513)}\"", $"\"{new string('x', 2001)}\"", "[]", "{}", "[null]", "[1]", "[\"x\"]", "[{}]",
    ];

    [Fact]
    public void Each_field_of_each_message_is_judged_as_ever()
    {
        var known = new HashSet<string>();
        string[] found = [.. Samples().SelectMany(sample => Judge(sample.Name, sample.Text, sample.Read, known))];
        if (Environment.GetEnvironmentVariable("FEDACTORS_WRITE_GOLDEN") is { Length: > 0 } folder)
        {
            File.WriteAllLines(Path.Combine(folder, "fields.txt"), found);
            return;
        }

        string[] expected = File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "Golden", "fields.txt"));
        Assert.Equal(expected.Length, found.Length);
        Assert.All(expected.Zip(found), pair => Assert.Equal(pair.First, pair.Second));
    }

    private static IEnumerable<(string Name, string Text, Func<string, string> Read)> Samples()
    {
        foreach ((string name, WireMessage message) in WireSamples.All.Concat(WireSamples.Variants).Concat(WireSamples.Full))
        {
            yield return (name, Encoding.UTF8.GetString(WireSamples.Write(message)), text => Encoding.UTF8.GetString(WireSamples.Write(WireCodec.Read(Encoding.UTF8.GetBytes(text), WireSamples.SideOf(message)))));
        }

        yield return ("problem", File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Golden", "problem.json")), text =>
        {
            var buffer = new System.Buffers.ArrayBufferWriter<byte>();
            Problem.Read(Encoding.UTF8.GetBytes(text)).Write(buffer);
            return Encoding.UTF8.GetString(buffer.WrittenSpan);
        });
    }

    /// <summary>Tests the fields that no earlier sample of this message kind had.</summary>
    private static IEnumerable<string> Judge(string name, string text, Func<string, string> read, HashSet<string> known)
    {
        foreach ((string path, JsonObject owner, string field) in Fields(JsonNode.Parse(text)!.AsObject(), name.Split('.')[0]))
        {
            if (!known.Add(path))
            {
                continue;
            }

            string value = owner[field]?.ToJsonString(WireSamples.Relaxed) ?? "null", said = "";
            var signs = new StringBuilder();
            foreach (string? changed in (string?[])[null, $"{value},\"{field}\":{value}", .. Values])
            {
                // Mark the field with a number that occurs in no sample.
                owner[field] = 8_642_086_420;
                string whole = owner.Root.ToJsonString(WireSamples.Relaxed);
                string mark = $"\"{field}\":8642086420";
                whole = changed is null ? whole.Replace(mark + ",", "").Replace("," + mark, "").Replace(mark, "") : whole.Replace(mark, $"\"{field}\":{changed}");
                try
                {
                    said += read(whole);
                    signs.Append('+');
                }
                catch (WireException error)
                {
                    signs.Append(error.Reason == Reasons.Malformed ? '-' : '?');
                }
            }

            owner[field] = JsonNode.Parse(value);
            yield return $"{path} {signs} {Sha256Digest.Of(Encoding.UTF8.GetBytes(said)).Short}";
        }
    }

    private static IEnumerable<(string Path, JsonObject Owner, string Field)> Fields(JsonObject owner, string above)
    {
        foreach (string field in owner.Select(pair => pair.Key).ToArray())
        {
            string path = $"{above}.{field}";
            yield return (path, owner, field);
            JsonNode? inner = owner[field] is JsonArray { Count: > 0 } list ? list[0] : owner[field];
            foreach ((string, JsonObject, string) deeper in inner is JsonObject next ? Fields(next, path) : [])
            {
                yield return deeper;
            }
        }
    }
}
