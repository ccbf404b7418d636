using System.Runtime.InteropServices;
using FedActors.Core.Compression;
using FedActors.Core.Edges;
using FedActors.Core.Protocol;
using FedActors.Core.Randomness;
using FedActors.Core.Safetensors;

namespace FedActors.Core.Tests.Compression;

public sealed class CodedLayoutTests
{
    private static readonly UpdateParts Parts = new(1, 5000, 2);

    [Theory]
    [MemberData(nameof(Vectors.All), MemberType = typeof(Vectors))]
    public void Files_are_read_as_they_were_written_from_any_place(int coding)
    {
        var plan = new CodePlan(Vectors.Codings[coding], Parts);
        CodedUpdate coded = UpdateEncoder.Encode(plan, Vectors.Update(Parts.Length), 5);
        byte[] file = Vectors.File(coded);
        var update = new float[Parts.Length];

        Open(file, plan).Read(0, update);

        Assert.Equal(Vectors.Read(coded), update);
        Assert.Equal(SafetensorsFault.None, SafetensorsReader.Check(file));
        for (int from = 0; from < file.Length; from += 611)
        {
            byte[] piece = new byte[Math.Min(1000, file.Length - from)];
            coded.CopyTo(from, piece);
            Assert.Equal(file[from..(from + piece.Length)], piece);
        }
    }

    [Theory]
    [MemberData(nameof(Vectors.All), MemberType = typeof(Vectors))]
    public void What_was_kept_is_read_back_and_nothing_else_is(int coding)
    {
        var plan = new CodePlan(Vectors.Codings[coding], Parts);
        CodedUpdate coded = UpdateEncoder.Encode(plan, Vectors.Update(Parts.Length), 5);
        using var stream = new MemoryStream();
        coded.WriteTo(stream);
        byte[] file = stream.ToArray();

        Assert.Equal(Vectors.File(coded), file);
        Assert.Equal(Vectors.Read(coded), Vectors.Read(CodedUpdate.Read(new MemoryStream(file), plan, "kept")));
        Assert.Throws<MalformedInputException>(() => CodedUpdate.Read(new MemoryStream(file[..^1]), plan, "kept"));
        Assert.Throws<MalformedInputException>(() => CodedUpdate.Read(new MemoryStream([.. file, 0]), plan, "kept"));
        Assert.Throws<MalformedInputException>(() => CodedUpdate.Read(new MemoryStream(file), new CodePlan(plan.Compression, new UpdateParts(1, 9999, 2)), "kept"));
    }

    [Fact]
    public void A_file_for_another_run_is_refused_with_what_is_wanted()
    {
        byte[] file = Vectors.File(UpdateEncoder.Encode(new CodePlan(new UpdateCompression { Values = ValueCode.Int8 }, UpdateParts.Model(100)), new float[100], 1));

        Assert.Equal("a compressed update of this run must contain the tensor 'codes' U8 [64]; in this file it is 'codes' I8 [128].",
            Refusal(file, new CodePlan(new UpdateCompression { Values = ValueCode.Int4 }, UpdateParts.Model(100))));
        Assert.Equal("a compressed update of this run must contain the tensor 'indices' I32 [50]; this file has no tensor with that name.",
            Refusal(file, new CodePlan(new UpdateCompression { TopShare = 0.5 }, UpdateParts.Model(100))));
    }

    [Theory]
    [InlineData(new[] { 3, 2 }, "index 1 is 2 after 3; indices must be ascending and below 4.")]
    [InlineData(new[] { 2, 2 }, "index 1 is 2 after 2; indices must be ascending and below 4.")]
    [InlineData(new[] { -1, 2 }, "index 0 is -1 after -1; indices must be ascending and below 4.")]
    [InlineData(new[] { 0, 4 }, "index 1 is 4 after 0; indices must be ascending and below 4.")]
    public void Indices_that_do_not_ascend_within_the_update_are_refused(int[] indices, string message)
    {
        var plan = new CodePlan(new UpdateCompression { TopShare = 0.5 }, UpdateParts.Model(4));
        CodedUpdate coded = UpdateEncoder.Encode(plan, [1, 2, 3, 4], 1);
        MemoryMarshal.AsBytes<int>(indices).CopyTo(coded[CodePlan.IndicesTensor]);

        Assert.Equal(message, Refusal(Vectors.File(coded), plan));
    }

    [Theory]
    [InlineData(float.NaN)]
    [InlineData(float.NegativeInfinity)]
    public void Scales_that_are_not_finite_are_refused(float scale)
    {
        var plan = new CodePlan(new UpdateCompression { Values = ValueCode.Int4, BlockSize = 32 }, UpdateParts.Model(100));
        CodedUpdate coded = UpdateEncoder.Encode(plan, Vectors.Update(100), 1);
        MemoryMarshal.Cast<byte, float>(coded[CodePlan.ScalesTensor])[2] = scale;

        Assert.Equal($"the scale of block 2 is {scale}; it must be finite.", Refusal(Vectors.File(coded), plan));
    }

    [Fact]
    public void Whatever_the_bytes_are_they_are_refused_or_read_within_their_bounds()
    {
        var random = new SeededRandom(21, 0, 0, RandomPurpose.World);
        int read = 0, refused = 0;
        for (int trial = 0; trial < 3000; trial++)
        {
            var plan = new CodePlan(Vectors.Codings[trial % Vectors.Codings.Length], new UpdateParts(1, 1 + random.NextInt(5000), random.NextInt(3)));
            byte[] file = Vectors.File(UpdateEncoder.Encode(plan, Vectors.Update(plan.Parts.Length), 5));
            int from = random.NextBool(0.5) ? 0 : 8 + BitConverter.ToInt32(file);
            for (int change = 0; change <= random.NextInt(4); change++)
            {
                file[from + random.NextInt(file.Length - from)] = (byte)random.NextUInt32();
            }

            file = random.NextBool(0.1) ? file[..random.NextInt(file.Length)] : file;
            try
            {
                // The test's reader throws if a byte outside the file is requested.
                IUpdateSource source = Open(file, plan);
                source.Read(0, new float[source.Length]);
                source.Read(source.Length / 2, new float[source.Length - (source.Length / 2)]);
                read++;
            }
            catch (SafetensorsException)
            {
                refused++;
            }
        }

        Assert.True(read > 500 && refused > 500, $"{read} read, {refused} refused");
    }

    private static string Refusal(byte[] file, CodePlan plan) => Assert.Throws<SafetensorsException>(() => Open(file, plan)).Message;

    private static IUpdateSource Open(byte[] file, CodePlan plan)
    {
        int head = UpdateLayout.HeadLength(file.AsSpan(0, Math.Min(8, file.Length)), file.Length);
        return CodedLayout.Read(file.AsSpan(0, head), file.Length, plan).Open((position, destination) => file.AsSpan((int)position, destination.Length).CopyTo(destination));
    }
}
