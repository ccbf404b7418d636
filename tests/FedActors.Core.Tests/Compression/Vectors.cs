using FedActors.Core.Compression;
using FedActors.Core.Edges;
using FedActors.Core.Randomness;

namespace FedActors.Core.Tests.Compression;

/// <summary>Vectors and settings that the tests of compression share.</summary>
internal static class Vectors
{
    /// <summary>Every compression method other than plain rounding.</summary>
    public static readonly UpdateCompression[] Codings =
    [
        new() { Values = ValueCode.Int8 },
        new() { Values = ValueCode.Int8, ErrorFeedback = true, BlockSize = 64 },
        new() { Values = ValueCode.Int8, Rotation = true },
        new() { Values = ValueCode.Int4 },
        new() { Values = ValueCode.Int4, ErrorFeedback = true, BlockSize = 32 },
        new() { Values = ValueCode.Int4, Rotation = true, BlockSize = 2048 },
        new() { Values = ValueCode.Int4, Rotation = true, ErrorFeedback = true },
        new() { Values = ValueCode.Sign, Rotation = true },
        new() { Values = ValueCode.Sign, ErrorFeedback = true },
        new() { Values = ValueCode.Float32, TopShare = 0.01 },
        new() { Values = ValueCode.Float16, TopShare = 0.1, ErrorFeedback = true },
        new() { Values = ValueCode.Bfloat16, TopShare = 0.3 },
        new() { Values = ValueCode.Int8, TopShare = 0.05 },
        new() { Values = ValueCode.Int4, Rotation = true, TopShare = 0.2 },
        new() { Values = ValueCode.Sign, TopShare = 0.02, ErrorFeedback = true },
    ];

    /// <summary>The indices of all codings, as theory data.</summary>
    public static TheoryData<int> All => [.. Enumerable.Range(0, Codings.Length)];

    /// <summary>Returns a realistic update: many small values and a few large ones.</summary>
    public static float[] Update(int length, int seed = 1)
    {
        var random = new SeededRandom((ulong)seed, 0, 0, RandomPurpose.World);
        return [.. Enumerable.Range(0, length).Select(i => (float)(random.NextGaussian() * (i % 97 == 0 ? 1 : 0.01)))];
    }

    /// <summary>Returns the values that the receiver decodes.</summary>
    public static float[] Read(CodedUpdate coded)
    {
        var values = new float[coded.Plan.Parts.Length];
        coded.Open().Read(0, values);
        return values;
    }

    /// <summary>Returns the encoded bytes.</summary>
    public static byte[] File(CodedUpdate coded)
    {
        var file = new byte[coded.Length];
        coded.CopyTo(0, file);
        return file;
    }

    /// <summary>|x|^2 in doubles.</summary>
    public static double Square(IEnumerable<float> x) => x.Sum(value => (double)value * value);
}
