using System.Buffers;
using System.Text.Json;
using FedActors.Core.Clients;
using FedActors.Core.Compression;
using FedActors.Core.Identity;
using FedActors.Core.Metrics;
using FedActors.Core.Policy;
using FedActors.Core.Privacy;
using FedActors.Core.Protocol;
using FedActors.Core.Queries;
using FedActors.Core.Receipts;
using FedActors.Core.Records;
using FedActors.Core.Regions;
using FedActors.Core.Rounds;
using FedActors.Core.SecureAggregation;
using FedActors.Core.Strategies;
using FedActors.Core.Vectors;
using FedActors.Network.Wire;

namespace FedActors.Network.Tests.Wire;

public sealed class RoundFrameTests
{
    internal static readonly WireMessage[] OnlyBinary =
    [
        new WireMessage.FollowUp(new(new(1), 2, 3), 4, new byte[] { 9 }),
        new WireMessage.FollowUpAnswer(new(new(1), 2, 3), 4, new byte[] { 9 }),
    ];

    private static readonly WireMessage[] Samples =
        [.. WireSamples.All.Values.Concat(WireSamples.Variants.Values).Concat(WireSamples.Full.Values)
            .Append(WireSamples.FromSeed(new ClientMessage.Answer(WireSamples.Key, UpdateAnswer.Counted)))
            .Append(WireSamples.FromSeed(new ClientMessage.RoundCommitted(new(3), WireSamples.Model, WireSamples.Body, new())))
            .Where(message => RoundFrames.Begins(Encode(new RoundFrames(), message)))];

    [Fact]
    public void Any_sequence_of_messages_arrives_as_it_would_in_text()
    {
        var (random, writer, reader) = (new Random(46), new RoundFrames(), new RoundFrames());
        Assert.Equal(4, Samples.Select(message => Encode(writer, message)[0]).Distinct().Count());
        WireMessage sample = Samples[0];
        for (int i = 0; i < 2000; i++)
        {
            sample = random.Next(3) == 0 ? Samples[random.Next(Samples.Length)] : sample;
            WireMessage sent = Vary(sample, random);

            WireMessage received = reader.Read(Encode(writer, sent), WireSamples.SideOf(sent));

            Assert.Equal(WireSamples.Write(sent), WireSamples.Write(received));
        }
    }

    [Theory]
    [InlineData(0, 0x85)]
    [InlineData(1, 0x86)]
    public void A_follow_up_has_the_documented_fields(int sample, byte kind)
    {
        var frames = new RoundFrames();
        byte[] expected = [kind, .. ((long[])[1, 2, 3, 4, 1]).SelectMany(BitConverter.GetBytes), 9];

        Assert.Equal(expected, Encode(frames, OnlyBinary[sample]));
        Assert.Equal(expected, Encode(frames, frames.Read(expected, WireSamples.SideOf(OnlyBinary[sample]))));
    }

    [Fact]
    public void A_frame_that_is_cut_extended_or_from_the_wrong_side_has_its_own_reason()
    {
        var frames = new RoundFrames();
        foreach (WireMessage message in Samples.Concat(OnlyBinary))
        {
            (byte[] bytes, WireSide side) = (Encode(frames, message), WireSamples.SideOf(message));
            string Reason(byte[] frame, WireSide from) => Assert.Throws<WireException>(() => frames.Read(frame, from)).Reason;

            Assert.All(
                Enumerable.Range(0, bytes.Length), length => Assert.Equal(Reasons.Truncated, Reason(bytes[..length], side)));
            Assert.Equal(Reasons.TrailingBytes, Reason([.. bytes, 0], side));
            Assert.Equal(Reasons.UnknownType, Reason(bytes, side == WireSide.Seed ? WireSide.Node : WireSide.Seed));
        }
    }

    [Fact]
    public void A_damaged_frame_gives_a_message_or_a_typed_error_in_bounded_memory()
    {
        var (random, frames, reasons) = (new Random(47), new RoundFrames(), new HashSet<string?>());
        for (int i = 0; i < 5000; i++)
        {
            WireMessage sample = i % 5 == 0 ? OnlyBinary[i % 2] : Samples[i % Samples.Length];
            byte[] bytes = Encode(frames, sample);
            frames.Read(bytes, WireSamples.SideOf(sample));
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);
            long before = GC.GetAllocatedBytesForCurrentThread();

            Exception? error = Record.Exception(() => frames.Read(bytes, WireSamples.SideOf(sample)));

            Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1 << 20);
            reasons.Add(error is null ? null : Assert.IsType<WireException>(error).Reason);
        }

        Assert.Superset(new HashSet<string?> { null, Reasons.Malformed, Reasons.TooLarge, Reasons.Truncated }, reasons);
    }

    [Fact]
    public void Every_property_of_a_task_has_a_field_on_the_wire()
    {
        var task =
            new ClientMessage.TrainTask(WireSamples.Key, default, 1, new LocalTraining(), TimeSpan.Zero) { StepsExpected = 7 };

        Assert.Equal(WireSamples.FromSeed(task), WireCodec.Read(WireSamples.Write(WireSamples.FromSeed(task)), WireSide.Seed));
        Assert.Equal(
            typeof(ClientMessage.TrainTask).GetProperties().Count(property => property.CanWrite),
            typeof(TrainTaskFrame).GetProperties().Count(property => property.Name != nameof(TrainTaskFrame.Enclosed)));
    }

    internal static byte[] Encode(RoundFrames frames, WireMessage message)
    {
        var bytes = new ArrayBufferWriter<byte>();
        frames.Write(message, bytes);
        return bytes.WrittenSpan.ToArray();
    }

    private static WireMessage Vary(WireMessage message, Random random)
    {
        var key = new TaskKey(new RoundNumber(random.Next(1, int.MaxValue)), random.Next(), random.Next());
        var bytes = new byte[random.Next(1, 300)];
        random.NextBytes(bytes);
        (Sha256Digest digest, EnclosedBody? body) =
            (Sha256Digest.Of(bytes), random.Next(2) == 0 ? new EnclosedBody(bytes) : null);
        return message switch
        {
            WireMessage.FromSeed { Message: ClientMessage.TrainTask { Masked: null } task } => new WireMessage.FromSeed(task with
            {
                Key = key,
                Model = digest,
                TimeLeft = TimeSpan.FromMilliseconds(random.Next()),
                After = random.Next(4) == 0 ? null : new RecordLink(digest, task.Model),
                Query = random.Next(4) == 0 ? null : new QueryTask(random.Next(1, 9999), random.Next(1, 9999), true, task.Model),
            }, body),
            WireMessage.FromNode { Message: AggregatorMessage.UpdateReady ready } => new WireMessage.FromNode(
                new AggregatorMessage.UpdateReady(key, ready.Note with { Body = digest, Steps = random.Next(2) }), body),
            _ => message,
        };
    }
}
