using System.Text;
using System.Text.Json.Nodes;
using static TorchSharp.torch;

namespace FedActors.Hosting.Tests.Library;

/// <summary>Reads and writes safetensors files from the format's description, without the code under test.</summary>
internal static class PlainSafetensors
{
    private const string Notes = "__metadata__";

    private static readonly Dictionary<string, ScalarType> Types =
        new() { ["F32"] = float32, ["F64"] = float64, ["I64"] = int64, ["BOOL"] = ScalarType.Bool };

    public static JsonObject ReadHeader(string path)
    {
        byte[] file = File.ReadAllBytes(path);
        return JsonNode.Parse(file.AsSpan(8, BitConverter.ToInt32(file)))!.AsObject();
    }

    public static Dictionary<string, Tensor> Read(string path)
    {
        byte[] file = File.ReadAllBytes(path), data = file[(8 + BitConverter.ToInt32(file))..];
        return ReadHeader(path).Where(entry => entry.Key != Notes).ToDictionary(entry => entry.Key, entry =>
        {
            JsonNode about = entry.Value!, offsets = about["data_offsets"]!;
            Tensor read = empty([.. about["shape"]!.AsArray().GetValues<long>()], Types[(string)about["dtype"]!]);
            data.AsSpan((int)offsets[0]!..(int)offsets[1]!).CopyTo(read.bytes);
            return read;
        });
    }

    public static void Write(string path, Dictionary<string, Tensor> tensors, JsonObject notes)
    {
        var header = new JsonObject { [Notes] = notes };
        var data = new List<byte>();
        foreach ((string name, Tensor tensor) in tensors.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            header[name] = new JsonObject
            {
                ["dtype"] = Types.Single(type => type.Value == tensor.dtype).Key,
                ["shape"] = new JsonArray([.. tensor.shape.Select(size => (JsonNode)size)]),
                ["data_offsets"] = new JsonArray(data.Count, data.Count + tensor.bytes.Length),
            };
            data.AddRange(tensor.bytes);
        }

        byte[] text = Encoding.UTF8.GetBytes(header.ToJsonString());
        File.WriteAllBytes(path, [.. BitConverter.GetBytes((long)text.Length), .. text, .. data]);
    }
}
