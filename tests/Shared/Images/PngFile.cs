using System.Buffers.Binary;
using System.IO.Compression;
using System.Text;

namespace Shared;

/// <summary>Writes PNG files without the library that FedActors reads them with.</summary>
internal static class PngFile
{
    /// <param name="samples">Row by row, and pixel by pixel.</param>
    /// <param name="channels">Grey, grey and alpha, colour, or colour and alpha.</param>
    public static byte[] Encode(IReadOnlyList<int> samples, int width, int channels = 1, int bits = 8)
    {
        var rows = new MemoryStream();
        using (var packed = new ZLibStream(rows, CompressionLevel.Fastest))
        {
            foreach (int[] row in samples.Chunk(width * channels))
            {
                packed.Write([0, .. row.SelectMany(sample => Write(sample)[^(bits / 8)..])]);
            }
        }

        byte colourType = channels switch { 1 => 0, 2 => 4, 3 => 2, _ => 6 };
        byte[] header = [.. Write(width), .. Write(samples.Count / width / channels), (byte)bits, colourType, 0, 0, 0];
        return [0x89, .. "PNG\r\n\u001a\n"u8, .. Frame("IHDR", header), .. Frame("IDAT", rows.ToArray()), .. Frame("IEND", [])];
    }

    public static void Save(string path, byte[] file)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllBytes(path, file);
    }

    private static byte[] Write(int number)
    {
        var bytes = new byte[4];
        BinaryPrimitives.WriteInt32BigEndian(bytes, number);
        return bytes;
    }

    private static byte[] Frame(string kind, byte[] data)
    {
        byte[] body = [.. Encoding.ASCII.GetBytes(kind), .. data];
        uint check = uint.MaxValue;
        foreach (byte next in body)
        {
            check ^= next;
            for (int bit = 0; bit < 8; bit++)
            {
                check = (check >> 1) ^ ((check & 1) * 0xEDB88320);
            }
        }

        return [.. Write(data.Length), .. body, .. Write(unchecked((int)~check))];
    }
}
