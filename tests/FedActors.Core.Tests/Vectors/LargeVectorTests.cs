using System.Runtime.InteropServices;
using System.Security.Cryptography;
using FedActors.Core.Compression;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Core.Rounds;
using FedActors.Core.Safetensors;
using FedActors.Core.Strategies;
using FedActors.Core.Vectors;

namespace FedActors.Core.Tests.Vectors;

/// <summary>Tests vectors that span several chunks, and vectors over 2 GiB in sparse files.</summary>
public sealed class LargeVectorTests : IDisposable
{
    private const int TwoPieces = (2 * LargeVectors.PieceValues) + 5;

    private readonly string _directory = Directory.CreateTempSubdirectory("fedactors-large-").FullName;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public void Pieces_give_the_bytes_and_the_digest_of_the_whole()
    {
        float[] values = Numbered(TwoPieces), read = new float[TwoPieces];
        using var stream = new MemoryStream();
        LargeVectors.Write(values, stream.Write);
        stream.Position = 0;
        LargeVectors.Read(stream, read);

        Assert.True(read.AsSpan().SequenceEqual(values));
        Assert.Equal(new Sha256Digest(SHA256.HashData(MemoryMarshal.AsBytes(values.AsSpan()))), Sha256Digest.Of(values));
    }

    [Fact]
    public unsafe void A_vector_of_more_than_2_GiB_is_passed_on_completely()
    {
        // Untouched pages use no physical memory.
        const int Length = 600_000_000;
        void* memory = NativeMemory.Alloc(Length, sizeof(float));
        long passed = 0;
        LargeVectors.Write(new ReadOnlySpan<float>(memory, Length), bytes => passed += bytes.Length);
        NativeMemory.Free(memory);

        Assert.Equal(4L * Length, passed);
    }

    [Fact]
    public void A_tensor_of_more_than_2_GiB_is_read_from_any_place_of_its_file()
    {
        ModelShape shape = ModelShape.Of(("a", [30_000, 20_000]), ("b", [2]));
        using FileStream file = File.Create(Path.Combine(_directory, "sparse.safetensors"));
        file.Write(SafetensorsWriter.LayoutOf(shape, metadata: null).Head);
        file.Position += 4L * (shape.Dimension - 3);
        file.Write(MemoryMarshal.AsBytes<float>([1, 2, 3]));

        var model = new SafetensorsFile(file, "sparse");
        var last = new float[4];
        model.Read(shape.Dimension - 4, last);

        Assert.Equal(shape, model.Shape);
        Assert.Equal([0, 1, 2, 3], last);
    }

    [Fact]
    public void A_model_that_stays_in_its_file_has_the_digest_of_the_model_in_memory()
    {
        var model = new ModelVector(ModelShape.Of(("z", [TwoPieces]), ("a", [3])), Numbered(TwoPieces + 3));
        using var file = new MemoryStream(SafetensorsWriter.ToArray(model, new Dictionary<string, string> { ["note"] = "ignored" }));

        Assert.Equal(ModelFile.Digest(model), new SafetensorsFile(file, "model").Digest());
    }

    [Fact]
    public void A_mapped_model_keeps_its_values_but_no_resident_memory_and_no_file()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Models are mapped only on Linux.");
        var sent = new ModelVector(ModelShape.Of(("b", [4 * TwoPieces]), ("a", [7])), Numbered((4 * TwoPieces) + 7));
        byte[] file = SafetensorsWriter.ToArray(sent);
        var intake = new SafetensorsIntake(file.Length, sent.Shape, "model", _directory);
        foreach (byte[] piece in file.Chunk(100_003))
        {
            intake.Add(piece);
        }

        Assert.InRange(ResidentKibibytes(), 0, 4096);
        float[] update = sent.Copy().TakeValues();
        LargeVectors.Subtract(update, intake.Model.Values);
        Assert.False(update.AsSpan().ContainsAnyExcept(0));
        Assert.Equal(ModelFile.Digest(sent), ModelFile.Digest(intake.Model));
        Assert.InRange(ResidentKibibytes(), 0, 4096);
        Assert.Empty(Directory.GetFiles(_directory));
        GC.KeepAlive(intake);
    }

    [Fact]
    public void A_model_stays_in_memory_if_its_directory_cannot_be_used()
    {
        string notADirectory = Path.Combine(_directory, "file");
        File.WriteAllText(notADirectory, "");
        byte[] file = SafetensorsWriter.ToArray(new ModelVector(ModelShape.Flat(3), [1, 2, 3]));
        var intake = new SafetensorsIntake(file.Length, null, "model", notADirectory);
        intake.Add(file);

        Assert.Equal([1, 2, 3], intake.Model.Values.ToArray());
    }

    [Fact]
    public void Features_that_cannot_take_a_model_name_their_limit()
    {
        var run = new RunOptions { RunId = "large", Seed = 1, RoundsMax = 1, CohortSize = 4, UploadsMin = 4 };
        RunOptions sparse = run with { Local = run.Local with { Compression = new UpdateCompression { TopShare = 0.5 } } };
        run.ForModel(ModelShape.DimensionMax);
        sparse.ForModel(1_000_000_000);

        Assert.Contains("limit is 535000000", Assert.Throws<MalformedInputException>(() => sparse.ForModel(1_100_000_000)).Message);
        Assert.Contains(
            "can sum at most 1069999998", Assert.Throws<MalformedInputException>(() => (run with { IsRegion = true }).ForModel(1_100_000_000)).Message);
        Assert.Null(SharedLayout.SizeFlaw(ModelShape.Flat(1_000_000_000), new Shared()));
        Assert.Contains("1070000000", SharedLayout.SizeFlaw(ModelShape.Flat(1_100_000_000), new Shared()));
    }

    private static float[] Numbered(int length)
    {
        var values = new float[length];
        for (int i = 0; i < length; i++)
        {
            values[i] = i;
        }

        return values;
    }

    /// <summary>Returns the resident size of the only mapped file in this test's directory.</summary>
    private int ResidentKibibytes() => int.Parse(File.ReadLines("/proc/self/smaps")
        .SkipWhile(line => !line.Contains(_directory, StringComparison.Ordinal))
        .First(line => line.StartsWith("Rss:", StringComparison.Ordinal))[4..^2]);

    private sealed class Shared() : AveragingStrategy(1)
    {
        public override string Name => "shared";

        public override IReadOnlyList<string> SharedVectors => ["control"];
    }
}
