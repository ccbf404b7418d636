using FedActors.Core.Compression;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Core.Safetensors;
using FedActors.Core.Stores;
using FedActors.Core.Vectors;
using FedActors.Network.Server;
using FedActors.Network.Wire;

namespace FedActors.Network.Tests.Server;

/// <summary>
/// Tests compressed updates on the real server: exact decoding from memory and files, whole and in chunks, and malformed
/// updates.
/// </summary>
public sealed class CompressedUpdateTests
{
    private static readonly ModelShape Shape = ModelShape.Of(("w", [100, 30]), ("b", [7]));

    public static TheoryData<ValueCode, bool, double, int> Forms => new()
    {
        { ValueCode.Int8, false, 1, 0 },
        { ValueCode.Int4, true, 1, 1 << 16 },
        { ValueCode.Sign, true, 1, 0 },
        { ValueCode.Float32, false, 0.05, 1 << 16 },
        { ValueCode.Int8, false, 0.05, 0 },
    };

    [Theory]
    [MemberData(nameof(Forms))]
    public async Task A_compressed_update_arrives_in_pieces_and_reads_as_its_centre_did(ValueCode values, bool rotation, double share, int memoryBytesMax)
    {
        var compression = new UpdateCompression { Values = values, Rotation = rotation, TopShare = share };
        await using SeedFixture seed = await SeedFixture.Start(new ServerLimits { MemoryUpdateBytesMax = memoryBytesMax }, Shape, compression: compression);
        using HttpClient http = seed.Http();
        TaskKey key = seed.Ask();
        (byte[] file, float[] read) = Encode(compression);
        Sha256Digest digest = Sha256Digest.Of(read);

        await http.PutUpdate(key, digest, file, 0, file.Length / 3);
        await (await http.PutUpdate(key, digest, file, file.Length / 3)).Receipt();

        var found = new float[Shape.Dimension];
        seed.Spool.Find(new ClientId(0), digest)!.Read(0, found);
        Assert.Equal(read, found);
    }

    [Fact]
    public async Task An_update_as_it_was_trained_is_taken_too()
    {
        await using SeedFixture seed = await SeedFixture.Start(shape: Shape, compression: new UpdateCompression { Values = ValueCode.Int4 });
        using HttpClient http = seed.Http();
        ModelVector update = UpdateFiles.Values(Shape);

        await (await http.PutUpdate(seed.Ask(), Sha256Digest.Of(update.Values), SafetensorsWriter.ToArray(update))).Receipt();
    }

    [Theory]
    [InlineData(100_000)]
    [InlineData(100)]
    public async Task A_file_that_stands_for_another_length_is_refused_by_its_head(int length)
    {
        var compression = new UpdateCompression { Values = ValueCode.Sign, Rotation = true };
        await using SeedFixture seed = await SeedFixture.Start(shape: Shape, compression: compression);

        Problem problem = await Refused(seed, default, Encode(compression, new float[length]).File);

        Assert.Equal((422, Reasons.BadTensors), (problem.Status, problem.Reason));
        Assert.StartsWith("Invalid update file (", problem.Detail, StringComparison.Ordinal);
        Assert.Contains("a compressed update of this run must contain the tensor 'codes' U8 [384]", problem.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Damaged_codes_are_found_by_the_digest_and_wrong_scales_and_places_before()
    {
        var compression = new UpdateCompression { Values = ValueCode.Int8, TopShare = 0.05, ErrorFeedback = true };
        await using SeedFixture seed = await SeedFixture.Start(shape: Shape, compression: compression);
        (byte[] file, float[] read) = Encode(compression);
        int data = 8 + BitConverter.ToInt32(file);
        Assert.Equal(Reasons.DigestMismatch, (await Refused(seed, Sha256Digest.Of(read), Changed(file, file.Length - 40, 0x55))).Reason);

        // The file stores the scales first and then the indices.
        Problem scale = await Refused(seed, Sha256Digest.Of(read), Changed(Changed(file, data + 3, 0x7F), data + 2, 0x80));
        Assert.Equal((422, Reasons.BadTensors), (scale.Status, scale.Reason));
        Assert.Contains("must be finite", scale.Detail, StringComparison.Ordinal);
        Problem place = await Refused(seed, Sha256Digest.Of(read), Changed(file, data + 4 + 3, 0x7F));
        Assert.Equal((422, Reasons.BadTensors), (place.Status, place.Reason));
        Assert.Contains("indices must be ascending", place.Detail, StringComparison.Ordinal);
        Assert.Equal(0, seed.Spool.Count);
    }

    private static async Task<Problem> Refused(SeedFixture seed, Sha256Digest digest, byte[] file)
    {
        using HttpClient http = seed.Http();
        return await (await http.PutUpdate(seed.Ask(), digest, file)).Problem();
    }

    private static byte[] Changed(byte[] file, int at, byte value)
    {
        byte[] changed = [.. file];
        changed[at] = value;
        return changed;
    }

    private static (byte[] File, float[] Read) Encode(UpdateCompression compression, float[]? values = null)
    {
        values ??= UpdateFiles.Values(Shape).Values.ToArray();
        CodedUpdate coded = UpdateEncoder.Encode(new CodePlan(compression, UpdateParts.Model(values.Length)), values, 3);
        var file = new byte[coded.Length];
        coded.CopyTo(0, file);
        var read = new float[values.Length];
        coded.Open().Read(0, read);
        return (file, read);
    }
}
