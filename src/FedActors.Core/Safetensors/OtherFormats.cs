namespace FedActors.Core.Safetensors;

/// <summary>Recognises the files of weights that users mistake for safetensors files, by their first bytes.</summary>
internal static class OtherFormats
{
    private const string Pickled = "this is a pickled PyTorch file or another archive, and not a safetensors file. "
        + "FedActors does not read pickles, because they can run code. Convert it in Python: "
        + "safetensors.torch.save_file(torch.load(\"FILE\", weights_only=True), \"base.safetensors\").";

    private const string OfTorchSharp = "this file has TorchSharp's own format, and is not a safetensors file. Convert it with "
        + "the package TorchSharp.PyBridge: module.load(\"FILE\").save_safetensors(\"base.safetensors\").";

    /// <summary>Returns what the file is and how to convert it, or null if its format is unknown.</summary>
    public static string? Explain(Stream file)
    {
        file.Position = 0;
        var start = new byte[256];
        ReadOnlySpan<byte> bytes = start.AsSpan(0, file.ReadAtLeast(start, start.Length, throwOnEndOfStream: false));
        return bytes switch
        {
            // The length of a damaged safetensors file's header can begin with any bytes.
            [_, _, _, _, 0, 0, 0, 0, (byte)'{', ..] => null,
            [(byte)'P', (byte)'K', 3, 4, ..] => Pickled,
            _ when BeginsStateDictionary(bytes) => OfTorchSharp,
            [0x80, >= 2 and <= 5, ..] => Pickled,
            _ => null,
        };
    }

    /// <summary>TorchSharp writes the number of tensors, and then each one's name, type and number of dimensions.</summary>
    private static bool BeginsStateDictionary(ReadOnlySpan<byte> bytes)
    {
        const int TypeMax = 15, RankMax = 8;
        ReadOnlySpan<byte> entry = bytes[(bytes.IndexOfAnyInRange((byte)0, (byte)0x7F) + 1)..];
        return entry is [> 0 and < 0x80 and var length, .. var rest] && rest.Length > length + 1
            && !rest[..length].ContainsAnyExceptInRange((byte)'!', (byte)'~')
            && rest[length] <= TypeMax && rest[length + 1] <= RankMax;
    }
}
