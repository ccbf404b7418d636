using Shared.Deep;
using static TorchSharp.torch;
using static TorchSharp.torch.nn;
using Layer = TorchSharp.torch.nn.Module<TorchSharp.torch.Tensor, TorchSharp.torch.Tensor>;

namespace FedActors.Bench.Deep;

/// <summary>A MobileNet block and a transformer. plain_fedavg.py has the same layers in PyTorch.</summary>
internal static class AsideNetworks
{
    public static readonly DeepTask Transformer =
        new DatasetTask<SmallTransformer, TransformerLoop>("transformer", DeepMeasure.Loss, data => data.DrawText())
        {
            Situations = [Situation.Alike, Situation.Instruments],
        };

    public static DeepTask CreateMobileNet(Func<DeepData, DeepExample> drawImage) =>
        new DatasetTask<SmallMobileNet, MobileNetLoop>("mobilenet", DeepMeasure.Accuracy, drawImage)
        {
            Situations = [Situation.Alike, Situation.Instruments, Situation.Classes],
        };

    private sealed class MobileNetLoop : DeepLoop<SmallMobileNet>;

    private sealed class TransformerLoop : DeepLoop<SmallTransformer>;

    /// <summary>A depthwise separable convolution, with batch normalisation also before the last layer.</summary>
    private sealed class SmallMobileNet : DeepNetwork
    {
        private readonly Layer _layers = Sequential(
            Convolve(1, 8, stride: 2), ReLU(), Conv2d(8, 8, 3, padding: 1, groups: 8, bias: false), BatchNorm2d(8), ReLU(),
            Conv2d(8, 16, 1, bias: false), BatchNorm2d(16), ReLU(), AvgPool2d(3, 2), Flatten(),
            Linear(144, 32), BatchNorm1d(32), ReLU(), Linear(32, SmallResNet.Classes));

        public SmallMobileNet()
            : base(nameof(SmallMobileNet)) => RegisterComponents();

        public override Tensor forward(Tensor input) => _layers.call(input.view(-1, 1, SmallResNet.Side, SmallResNet.Side));
    }

    /// <summary>One block of causal self-attention, which predicts each next character.</summary>
    private sealed class SmallTransformer : DeepNetwork
    {
        private const int Width = 24, Length = SmallLstm.Length;

        private readonly Layer _characters = Embedding(SmallLstm.Characters, Width), _places = Embedding(Length, Width);
        private readonly Layer _project = Linear(Width, 3 * Width);
        private readonly Layer _head =
            Sequential(LayerNorm(Width), Linear(Width, 2 * Width), ReLU(), Linear(2 * Width, SmallLstm.Characters));

        public SmallTransformer()
            : base(nameof(SmallTransformer)) => RegisterComponents();

        public override Tensor forward(Tensor input)
        {
            Tensor tokens = _characters.call(input.to_type(int64)) + _places.call(arange(Length));
            Tensor[] parts = _project.call(tokens).chunk(3, dim: 2);
            Tensor scores = parts[0].matmul(parts[1].transpose(1, 2)) / Math.Sqrt(Width);
            Tensor weights = scores.masked_fill(ones(Length, Length).triu(1).gt(0), float.NegativeInfinity).softmax(2);
            return _head.call(tokens + weights.matmul(parts[2])).transpose(1, 2);
        }
    }
}
