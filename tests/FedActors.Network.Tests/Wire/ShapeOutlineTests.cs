using FedActors.Core.Identity;
using FedActors.Core.Strategies;
using FedActors.Core.Vectors;
using FedActors.Network.Client;
using FedActors.Network.Wire;

namespace FedActors.Network.Tests.Wire;

/// <summary>Tests models with more tensors than a welcome message can list.</summary>
public sealed class ShapeOutlineTests
{
    [Theory]
    [InlineData(3)]
    [InlineData(500)]
    [InlineData(5000)]
    public void A_node_learns_the_tensors_of_the_run_and_notices_another_model_or_base(int tensors)
    {
        ModelShape own = Model(tensors, lastSize: 2), run = SharedLayout.Of(own, new Shared());
        Sha256Digest rest = Sha256Digest.Of("base"u8);
        var text = new System.Buffers.ArrayBufferWriter<byte>();
        WireCodec.Write(new WireMessage.Welcome((Client.StubSeed.Terms() with { Rest = rest }).Describing(run, new Shared())), text);
        WelcomeTerms terms = Assert.IsType<WireMessage.Welcome>(WireCodec.Read(text.WrittenSpan, WireSide.Seed)).Terms;

        Assert.Null(WelcomeShape.Validate(terms, own, rest, out ModelShape? shape));
        Assert.Equal(run, shape);
        Assert.NotNull(WelcomeShape.Validate(terms, Model(tensors, lastSize: 3), rest, out _));
        Assert.NotNull(WelcomeShape.Validate(terms, own, Sha256Digest.Of("other"u8), out _));
    }

    private static ModelShape Model(int tensors, int lastSize) => ModelShape.Of(
        [.. Enumerable.Range(1, tensors).Select(i => ($"model.layers.{i:0000}.self_attn.q_proj.weight", new[] { i == tensors ? lastSize : 2 }))]);

    private sealed class Shared() : AveragingStrategy(1)
    {
        public override string Name => "shared";

        public override IReadOnlyList<string> SharedVectors => ["control"];

        public override IReadOnlyList<string> SharedNumbers => ["norm"];
    }
}
