using Shared.Deep;
using static TorchSharp.torch;
using static TorchSharp.torch.nn;
using Layer = TorchSharp.torch.nn.Module<TorchSharp.torch.Tensor, TorchSharp.torch.Tensor>;

namespace FedActors.Bench.Deep;

/// <summary>Classifiers that were written after the rules for their optimiser. plain_fedavg.py has the same layers.</summary>
internal static class NewNetworks
{
    private const int Tokens = 8, Length = 14, MotifLength = 4, MotifClasses = 8;

    /// <summary>Its classes differ only in the order of the same tokens, which an untrained network hardly shows.</summary>
    public static DeepTask CreateMotifs()
    {
        var random = new Random(0);
        int[][] motifs =
        [
            .. Enumerable.Range(0, int.MaxValue).Select(_ => DrawOrder(random)).DistinctBy(order => string.Concat(order))
                .Take(MotifClasses),
        ];
        return new DatasetTask<MotifCnn, MotifLoop>("motifs", DeepMeasure.Accuracy, data => DrawSequence(data, motifs));
    }

    public static DeepTask CreateDigits(Func<DeepData, DeepExample> drawImage) =>
        new DatasetTask<DigitCnn, DigitLoop>("digits", DeepMeasure.Accuracy, drawImage);

    public static DeepTask CreatePerceptron(Func<DeepData, DeepExample> drawImage) =>
        new DatasetTask<Perceptron, PerceptronLoop>("perceptron", DeepMeasure.Accuracy, drawImage);

    private static int[] DrawOrder(Random random)
    {
        int[] order = [.. Enumerable.Range(0, MotifLength)];
        random.Shuffle(order);
        return order;
    }

    private static DeepExample DrawSequence(DeepData data, int[][] motifs)
    {
        int kind = data.DrawClass(MotifClasses), start = (int)data.Draw(0, Length - MotifLength + 1);
        int Read(int place) => motifs[kind].Cast<int?>().ElementAtOrDefault(place - start) ?? (int)data.Draw(0, Tokens);
        return new([.. Enumerable.Range(0, Length).Select(place => (float)Read(place))], [kind]);
    }

    private sealed class DigitLoop : DeepLoop<DigitCnn>;

    private sealed class MotifLoop : DeepLoop<MotifCnn>;

    private sealed class PerceptronLoop : DeepLoop<Perceptron>;

    /// <summary>Its loop has its own rate for SGD.</summary>
    private sealed class Perceptron : DeepNetwork
    {
        private readonly Layer _layers = Sequential(
            Linear(SmallResNet.Side * SmallResNet.Side, 48), ReLU(), Linear(48, 32), ReLU(), Linear(32, SmallResNet.Classes));

        public Perceptron()
            : base(nameof(Perceptron)) => RegisterComponents();

        public override Tensor forward(Tensor input) => _layers.call(input);

        public override optim.Optimizer CreateOptimizer(double rate) => optim.SGD(parameters(), 0.01, momentum: 0.9);
    }

    /// <summary>A convolutional network without normalisation.</summary>
    private sealed class DigitCnn : DeepNetwork
    {
        private readonly Layer _layers = Sequential(
            Conv2d(1, 8, 4, stride: 2), ReLU(), Flatten(), Linear(288, 40), ReLU(), Linear(40, SmallResNet.Classes));

        public DigitCnn()
            : base(nameof(DigitCnn)) => RegisterComponents();

        public override Tensor forward(Tensor input) => _layers.call(input.view(-1, 1, SmallResNet.Side, SmallResNet.Side));
    }

    private sealed class MotifCnn : DeepNetwork
    {
        private readonly Layer _tokens = Embedding(Tokens, 8);
        private readonly Layer _layers =
            Sequential(Conv1d(8, 24, MotifLength), ReLU(), AdaptiveMaxPool1d(1), Flatten(), Linear(24, MotifClasses));

        public MotifCnn()
            : base(nameof(MotifCnn)) => RegisterComponents();

        public override Tensor forward(Tensor input) => _layers.call(_tokens.call(input.to_type(int64)).transpose(1, 2));
    }
}
